// foreign_syntax: hints for errors that come from writing Bloblang, VRL, jq or JavaScript.
#pragma once

#include <string_view>

namespace mqb::core::expressions {

// What to write instead of a function of another language, or empty.
[[nodiscard]] std::string_view equivalent_of(std::string_view function_name) noexcept;
// Ignores case and underscores, so that parse_json finds parseJson.
[[nodiscard]] bool is_same_name(std::string_view left, std::string_view right) noexcept;
// For a syntax error between these two parts of the source. The hint starts with "; ", or is empty.
[[nodiscard]] std::string_view syntax_hint(std::string_view before, std::string_view after) noexcept;

}  // namespace mqb::core::expressions
