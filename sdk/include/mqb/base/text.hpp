// ASCII letters, blanks and integers in text. Nothing here depends on the locale.
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::base {

constexpr bool is_digit(char character) noexcept { return character >= '0' && character <= '9'; }
constexpr bool is_upper(char character) noexcept { return character >= 'A' && character <= 'Z'; }
constexpr bool is_lower(char character) noexcept { return character >= 'a' && character <= 'z'; }
constexpr bool is_letter(char character) noexcept { return is_lower(character) || is_upper(character); }
constexpr bool is_alphanumeric(char character) noexcept { return is_letter(character) || is_digit(character); }

constexpr char to_lower(char character) noexcept { return is_upper(character) ? static_cast<char>(character - 'A' + 'a') : character; }
constexpr char to_upper(char character) noexcept { return is_lower(character) ? static_cast<char>(character - 'a' + 'A') : character; }

inline std::string lower_case(std::string_view text) {
    std::string result(text);
    for (char& character : result) character = to_lower(character);
    return result;
}

inline std::string upper_case(std::string_view text) {
    std::string result(text);
    for (char& character : result) character = to_upper(character);
    return result;
}

constexpr bool equals_ignoring_case(std::string_view first, std::string_view second) noexcept {
    if (first.size() != second.size()) return false;
    for (std::size_t index = 0; index < first.size(); ++index)
        if (to_lower(first[index]) != to_lower(second[index])) return false;
    return true;
}

// Removes `blanks` from both ends. The result borrows from the text.
constexpr std::string_view trim(std::string_view text, std::string_view blanks = " \t\r\n") noexcept {
    // find_first_not_of would call memchr for each character.
    const auto is_blank = [blanks](char character) {
        for (const char blank : blanks)
            if (character == blank) return true;
        return false;
    };
    while (!text.empty() && is_blank(text.front())) text.remove_prefix(1);
    while (!text.empty() && is_blank(text.back())) text.remove_suffix(1);
    return text;
}

// Removes the digits at the front of the text and returns them.
constexpr std::string_view take_digits(std::string_view& text) noexcept {
    std::size_t count = 0;
    while (count < text.size() && is_digit(text[count])) ++count;
    const std::string_view digits(text.data(), count);
    text.remove_prefix(count);
    return digits;
}

// Removes the character from the front of the text, if it is there.
constexpr bool take_character(std::string_view& text, char character) noexcept {
    if (!text.starts_with(character)) return false;
    text.remove_prefix(1);
    return true;
}

// Nothing unless the whole text is an integer that fits the type.
template <class Integer>
std::optional<Integer> parse_integer(std::string_view text, int radix = 10) noexcept {
    Integer number{};
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, radix);
    if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    return number;
}

// Appends a number that is not negative, with leading zeros up to `width` digits.
inline void append_padded(std::string& to, std::int64_t number, int width) {
    char digits[20];
    const char* const end = std::to_chars(digits, digits + sizeof digits, number).ptr;
    for (auto size = end - digits; size < width; ++size) to += '0';
    to.append(digits, static_cast<std::size_t>(end - digits));
}

}  // namespace mqb::base
