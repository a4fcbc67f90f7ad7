// Recognises a captured change by the metadata that names its operation (docs/deletions.md).
#pragma once

#include "core/metadata_edit.hpp"

#include <mqb/base/operation_keys.hpp>

namespace mqb::core {

using base::operation_keys;

struct captured_operation {
    std::string_view key;
    std::string_view name;  // empty if the message is not a captured change

    [[nodiscard]] std::string_view prefix() const noexcept { return key.substr(0, key.find('.') + 1); }
    [[nodiscard]] bool removes_rows() const noexcept { return name == "delete" || name == "truncate"; }
    [[nodiscard]] bool is_update() const noexcept { return name == "update" || name == "replace"; }
};

[[nodiscard]] inline captured_operation operation_in(const buffer& metadata) noexcept {
    if (!metadata.text().contains(".operation")) return {};
    for (const std::string_view key : operation_keys)
        if (const std::string_view name = text_of(metadata, key); !name.empty()) return {key, name};
    return {};
}

}  // namespace mqb::core
