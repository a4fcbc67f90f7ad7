// Functions that capitalise words and convert names between styles such as camelCase and snake_case.
#include "core/expressions/json_text.hpp"
#include "core/expressions/library/text_library.hpp"
#include "core/expressions/library/text_support.hpp"
#include "core/expressions/text_case.hpp"

namespace mqb::core::expressions::text_library {

namespace {

bool is_capital(char32_t character) noexcept { return lower_case(character) != character; }

// Beyond ASCII, only the punctuation of Latin-1 and the block General Punctuation separate words.
bool separates_words(char32_t character) noexcept {
    if (character < 0x80) return digit_value(static_cast<char>(character)) == no_digit;
    return std::u32string_view{U"\u00a0¡«·»¿"}.find(character) != npos || (character >= 0x2000 && character < 0x2070);
}

bool is_small_letter_at(std::string_view text, std::size_t at) noexcept {
    if (at == text.size()) return false;
    const char32_t character = next_character(text, at);
    return upper_case(character) != character;
}

// Whether the text after an acronym's last capital is a plural "s", as in "userIDs", but not the word in "URLIsValid".
bool is_plural_ending(char32_t capital, std::string_view rest) noexcept {
    if (!rest.starts_with('s') || is_small_letter_at(rest, 1)) return false;
    std::size_t next = 1;
    return (capital != 'A' && capital != 'I') || rest.size() == 1 || separates_words(next_character(rest, next));
}

using case_mapping = char32_t (*)(char32_t) noexcept;

// A word starts after a separator, at a capital that follows no capital, and at the last capital before a small letter.
value restyle(const call& c, std::string_view separator, case_mapping first_initial, case_mapping later_initial) {
    const std::string_view text = read_text(c, 0);
    text_builder out{c, text.size() + 4};
    char32_t current = ' ';
    for (std::size_t at = 0; at < text.size();) {
        const char32_t previous = current;
        current = next_character(text, at);
        if (separates_words(current)) continue;
        const bool is_hump =
            is_capital(current) && (!is_capital(previous) || (is_small_letter_at(text, at) && !is_plural_ending(current, text.substr(at))));
        if (out.size() == 0) {
            out.append_character(first_initial(current));
        } else if (is_hump || separates_words(previous)) {
            out.append(separator);
            out.append_character(later_initial(current));
        } else {
            out.append_character(lower_case(current));
        }
    }
    return out.finish();
}

value capitalize_first(const call& c) {
    const std::string_view text = read_text(c, 0);
    text_builder out{c, text.size()};
    std::size_t at = 0;
    if (!text.empty()) out.append_character(upper_case(next_character(text, at)));
    out.append(text.substr(at));
    return out.finish();
}

value title_case(const call& c) {
    const std::string_view text = read_text(c, 0);
    text_builder out{c, text.size()};
    bool is_initial = true;
    for (std::size_t at = 0; at < text.size();) {
        const char32_t character = next_character(text, at);
        out.append_character(is_initial ? upper_case(character) : lower_case(character));
        if (character != U'\'' && character != U'’') is_initial = separates_words(character);
    }
    return out.finish();
}

constexpr function case_style_table[] = {
    {"capitalize", 1, 1, false, true, &capitalize_first},
    {"titleCase", 1, 1, false, true, &title_case},
    {"camelCase", 1, 1, false, true, [](const call& c) { return restyle(c, "", lower_case, upper_case); }},
    {"pascalCase", 1, 1, false, true, [](const call& c) { return restyle(c, "", upper_case, upper_case); }},
    {"snakeCase", 1, 1, false, true, [](const call& c) { return restyle(c, "_", lower_case, lower_case); }},
    {"kebabCase", 1, 1, false, true, [](const call& c) { return restyle(c, "-", lower_case, lower_case); }},
};

}  // namespace

std::span<const function> case_style_functions() noexcept { return case_style_table; }

}  // namespace mqb::core::expressions::text_library
