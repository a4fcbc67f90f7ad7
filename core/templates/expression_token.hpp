// Finds the extent of a `${expr:…}` token, whose expression may contain braces, quotes and `|`.
#pragma once

#include <string_view>

namespace mqb::core::templates {

inline constexpr std::string_view unclosed_expression_token = R"("${expr:" has no closing "}"; check the quotes and braces inside it)";

// Whether the text starts with `${expr:`, with any blanks around the name.
[[nodiscard]] bool starts_expression_token(std::string_view text) noexcept;

// The position of the `}` that closes the token of any kind at the start of the text, or npos.
[[nodiscard]] std::size_t token_end(std::string_view text);

// The position of the `|` before a final filter name in the text between the braces, or npos.
[[nodiscard]] std::size_t expression_filter_position(std::string_view inside) noexcept;

}  // namespace mqb::core::templates
