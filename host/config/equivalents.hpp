// Hints for the names of types and keys that users know from other tools.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace mqb::config {

// The error for a type that no plugin offers: one that names the equivalent, or else `fallback`. `kind` is "endpoint", "middleware", …
[[nodiscard]] std::string unknown_type_text(std::string_view kind, std::string_view name, std::string fallback);

// A text in parentheses that names the equivalent of `key` among the keys that are `known` in its place. Empty if there is none.
[[nodiscard]] std::string equivalent_key_hint(std::string_view key, std::span<const std::string> known);

}  // namespace mqb::config
