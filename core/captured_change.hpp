// Recognises a captured change by the metadata that names its operation (docs/details/mirrors-in-detail.md#deletions).
#pragma once

#include "core/metadata_edit.hpp"

#include <mqb/base/operation_keys.hpp>

namespace mqb::core {

using base::captured_operation;
using base::operation_keys;

[[nodiscard]] inline captured_operation operation_in(const buffer& metadata) noexcept {
    return base::find_operation(metadata.text(), [&metadata](std::string_view key) { return text_of(metadata, key); });
}

}  // namespace mqb::core
