// UTF-8: validates, measures and cuts text, and converts single characters from and to their code points.
#pragma once

#include <mqb/base/chunk16.hpp>

#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace mqb::base {

constexpr bool is_ascii(char byte) noexcept { return static_cast<unsigned char>(byte) < 0x80; }
constexpr bool is_ascii(std::string_view text) noexcept {
    for (const char byte : text)
        if (!is_ascii(byte)) return false;
    return true;
}

// Whether the byte follows the first one of a character.
constexpr bool is_utf8_continuation(char byte) noexcept { return (static_cast<unsigned char>(byte) & 0xc0) == 0x80; }

// The length of the character at the start of a non-empty text, by table 3-7 of the Unicode standard. For invalid bytes it is minus
// the length of the longest prefix that could have begun a character.
constexpr int utf8_character(std::string_view text) noexcept {
    const auto between = [text](std::size_t i, int low, int high) {
        const int c = i < text.size() ? static_cast<unsigned char>(text[i]) : 0;
        return c >= low && c <= high;
    };
    const auto first = static_cast<unsigned char>(text[0]);
    if (first < 0x80) return 1;
    if (first < 0xc2 || first > 0xf4) return -1;
    // Only the second byte has a range of its own, which rules out overlong forms, surrogates and what is beyond U+10FFFF.
    const int low = first == 0xe0 ? 0xa0 : first == 0xf0 ? 0x90 : 0x80;
    const int high = first == 0xed ? 0x9f : first == 0xf4 ? 0x8f : 0xbf;
    if (!between(1, low, high)) return -1;
    if (first < 0xe0) return 2;
    if (!between(2, 0x80, 0xbf)) return -2;
    if (first < 0xf0) return 3;
    return between(3, 0x80, 0xbf) ? 4 : -3;
}

struct utf8_sequence {
    std::size_t size;
    bool is_valid;
};

// utf8_character() for a caller that also steps over invalid bytes.
constexpr utf8_sequence first_utf8_sequence(std::string_view text) noexcept {
    const int length = utf8_character(text);
    return {static_cast<std::size_t>(length < 0 ? -length : length), length > 0};
}

namespace detail {

inline bool are_eight_ascii(const char* bytes) noexcept {
    std::uint64_t word = 0;
    std::memcpy(&word, bytes, sizeof word);
    return (word & 0x8080808080808080) == 0;
}

}  // namespace detail

// The number of bytes before the first invalid one, or the size of a valid text.
inline std::size_t valid_utf8_prefix(std::string_view text) noexcept {
    const char* position = text.data();
    const char* const end = position + text.size();
    while (position != end) {
        if (is_ascii(*position)) {
            while (end - position >= 16 && chunk16::load(position).high() == 0) position += 16;
            while (end - position >= 8 && detail::are_eight_ascii(position)) position += 8;
            while (position != end && is_ascii(*position)) ++position;
        } else if (const int length = utf8_character({position, end}); length > 0) {
            position += length;
        } else {
            break;
        }
    }
    return static_cast<std::size_t>(position - text.data());
}

inline bool is_utf8(std::string_view text) noexcept { return valid_utf8_prefix(text) == text.size(); }

// Appends the text with U+FFFD in place of each invalid sequence.
inline void append_as_utf8(std::string_view text, std::string& to) {
    while (true) {
        const std::size_t valid = valid_utf8_prefix(text);
        to += text.substr(0, valid);
        text.remove_prefix(valid);
        if (text.empty()) return;
        to += "\xef\xbf\xbd";
        text.remove_prefix(first_utf8_sequence(text).size);
    }
}

// The number of characters in a valid text.
constexpr std::size_t count_characters(std::string_view text) noexcept {
    std::size_t count = 0;
    for (const char byte : text) count += is_utf8_continuation(byte) ? 0U : 1U;
    return count;
}

// The whole text if it has no more than `count` characters.
constexpr std::string_view first_characters(std::string_view text, std::size_t count) noexcept {
    for (std::size_t end = 0; end < text.size(); ++end) {
        if (is_utf8_continuation(text[end])) continue;
        if (count == 0) return text.substr(0, end);
        --count;
    }
    return text;
}

// The longest prefix of at most `max_bytes` that does not end inside a character.
constexpr std::string_view utf8_prefix(std::string_view text, std::size_t max_bytes) noexcept {
    if (text.size() <= max_bytes) return text;
    while (max_bytes > 0 && is_utf8_continuation(text[max_bytes])) --max_bytes;
    return text.substr(0, max_bytes);
}

constexpr bool is_surrogate(char32_t code) noexcept { return code >= 0xd800 && code < 0xe000; }
// Whether UTF-8 can encode the number.
constexpr bool is_unicode_scalar(char32_t code) noexcept { return code <= 0x10ffff && !is_surrogate(code); }

// The two UTF-16 code units of a code point above U+FFFF.
constexpr char32_t high_surrogate(char32_t code) noexcept { return 0xd800 + ((code - 0x10000) >> 10); }
constexpr char32_t low_surrogate(char32_t code) noexcept { return 0xdc00 + (code & 0x3ff); }
constexpr bool is_surrogate_pair(char32_t high, char32_t low) noexcept { return high >> 10 == 0xd800 >> 10 && low >> 10 == 0xdc00 >> 10; }
constexpr char32_t join_surrogates(char32_t high, char32_t low) noexcept { return 0x10000 + ((high - 0xd800) << 10) + (low - 0xdc00); }

// Removes the first character from a non-empty text and returns its code point. An invalid sequence gives U+FFFD.
constexpr char32_t take_code_point(std::string_view& text) noexcept {
    const auto [size, is_valid] = first_utf8_sequence(text);
    char32_t code = static_cast<unsigned char>(text[0]) & (size == 1 ? 0x7fU : 0x7fU >> size);
    for (std::size_t index = 1; index < size; ++index) code = code << 6 | (static_cast<unsigned char>(text[index]) & 0x3fU);
    text.remove_prefix(size);
    return is_valid ? code : 0xfffd;
}

// Writes one to four bytes and returns the end of the output.
constexpr char* put_code_point(char* to, char32_t code) noexcept {
    if (code < 0x80) {
        *to++ = static_cast<char>(code);
        return to;
    }
    const int continuations = code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
    *to++ = static_cast<char>(0xff80U >> continuations | code >> (6 * continuations));
    for (int shift = 6 * (continuations - 1); shift >= 0; shift -= 6) *to++ = static_cast<char>(0x80 | (code >> shift & 0x3f));
    return to;
}

inline void append_code_point(std::string& to, char32_t code) {
    char bytes[4];
    to.append(bytes, static_cast<std::size_t>(put_code_point(bytes, code) - bytes));
}

}  // namespace mqb::base
