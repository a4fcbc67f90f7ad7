#include "core/templates/expression_token.hpp"

#include "core/expressions/lexer.hpp"

#include <algorithm>

namespace mqb::core::templates {

bool starts_expression_token(std::string_view text) noexcept {
    for (const std::string_view expected : {"${", "expr", ":"}) {
        if (!text.starts_with(expected)) return false;
        text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n", expected.size()), text.size()));
    }
    return true;
}

std::size_t token_end(std::string_view text) {
    if (!starts_expression_token(text)) return text.find('}');
    try {
        return expressions::end_of_hole(text, 2, static_cast<std::uint32_t>(text.size()));
    } catch (const expressions::mistake&) { return std::string_view::npos; }
}

// A `|` inside a string is followed by at least the closing quote, so it is never taken for a filter.
std::size_t expression_filter_position(std::string_view inside) noexcept {
    const std::size_t last_sign = inside.find_last_not_of("abcdefghijklmnopqrstuvwxyz0123456789 \t\r\n");
    const std::string_view before_name = inside.substr(0, last_sign + 1);
    return before_name.ends_with('|') && !before_name.ends_with("||") ? last_sign : std::string_view::npos;
}

}  // namespace mqb::core::templates
