// The metadata that names the operation of a captured change (docs/details/mirrors-in-detail.md#deletions).
#pragma once

#include <array>
#include <string_view>

namespace mqb::base {

// Each capture has a prefix of its own, which its other entries share.
inline constexpr std::array<std::string_view, 3> operation_keys = {"postgres.operation", "mysql.operation", "mongodb.operation"};

struct captured_operation {
    std::string_view key;
    std::string_view name;  // empty if the message is not a captured change

    [[nodiscard]] std::string_view prefix() const noexcept { return key.substr(0, key.find('.') + 1); }
    [[nodiscard]] bool is_delete() const noexcept { return name == "delete"; }
    [[nodiscard]] bool removes_rows() const noexcept { return is_delete() || name == "truncate"; }
    [[nodiscard]] bool is_update() const noexcept { return name == "update" || name == "replace"; }
};

// `block` is a message's metadata in its encoded form. `text_of(key)` returns the text of an entry in it, or an empty one.
[[nodiscard]] captured_operation find_operation(std::string_view block, const auto& text_of) noexcept {
    if (!block.contains(".operation")) return {};
    for (const std::string_view key : operation_keys)
        if (const std::string_view name = text_of(key); !name.empty()) return {.key = key, .name = name};
    return {};
}

}  // namespace mqb::base
