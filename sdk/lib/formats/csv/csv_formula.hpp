// The reversible escape of cells that a spreadsheet would evaluate: the writer adds one apostrophe, and the reader removes it.
#pragma once

#include <algorithm>
#include <string_view>

namespace mqb::formats {

inline constexpr char formula_prefix = '\'';

constexpr bool starts_formula(char byte) noexcept {
    return byte == '=' || byte == '+' || byte == '-' || byte == '@' || byte == '\t' || byte == '\r';
}

// Whether a spreadsheet would evaluate this cell. A signed number is harmless.
constexpr bool is_formula(std::string_view text) noexcept {
    if (text.empty() || !starts_formula(text.front())) return false;
    if ((text.front() != '+' && text.front() != '-') || text.size() == 1) return true;
    std::size_t end = text.find_first_not_of("0123456789.,", 1);
    if (end > 1 && end < text.size() - 1 && (text[end] | 0x20) == 'e')
        end = text.find_first_not_of("0123456789", end + (text[end + 1] == '+' || text[end + 1] == '-' ? 2 : 1));
    return end != std::string_view::npos;
}

constexpr std::string_view without_formula_prefixes(std::string_view text) noexcept {
    return text.substr(std::min(text.find_first_not_of(formula_prefix), text.size()));
}

// A value that already looks like an escaped formula gets one more prefix, so that the reader can tell the two apart.
constexpr bool needs_formula_prefix(std::string_view value) noexcept { return is_formula(without_formula_prefixes(value)); }

constexpr bool has_formula_prefix(std::string_view cell) noexcept { return cell.starts_with(formula_prefix) && needs_formula_prefix(cell); }

// The same for a cell as it is written inside a JSON string.
constexpr bool has_formula_prefix_in_json(std::string_view cell) noexcept {
    const std::string_view rest = without_formula_prefixes(cell);
    return rest.size() < cell.size() && (is_formula(rest) || rest.starts_with("\\t") || rest.starts_with("\\r"));
}

}  // namespace mqb::formats
