// Hexadecimal digits.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::base {

enum class letter_case { lower, upper };

// The digit for the lowest four bits of the value.
constexpr char hex_digit(std::uint64_t value, letter_case letters = letter_case::lower) noexcept {
    return (letters == letter_case::lower ? "0123456789abcdef" : "0123456789ABCDEF")[value & 15U];
}

// -1 for a character that is no hexadecimal digit.
constexpr int hex_value(char digit) noexcept {
    if (digit >= '0' && digit <= '9') return digit - '0';
    if (digit >= 'a' && digit <= 'f') return digit - 'a' + 10;
    if (digit >= 'A' && digit <= 'F') return digit - 'A' + 10;
    return -1;
}

// The byte that the first two characters stand for, or -1.
constexpr int hex_byte(std::string_view text) noexcept {
    if (text.size() < 2) return -1;
    const int high = hex_value(text[0]);
    const int low = hex_value(text[1]);
    return high < 0 || low < 0 ? -1 : high * 16 + low;
}

// Appends the lowest `width` digits of the number, at most 16.
inline void append_hex_number(std::string& to, std::uint64_t number, int width, letter_case letters = letter_case::lower) {
    for (int shift = 4 * (width - 1); shift >= 0; shift -= 4) to += hex_digit(number >> shift, letters);
}

// Appends two digits for each byte of a string, a span or an array. A string literal would include its terminator.
template <class Bytes>
void append_hex(std::string& to, const Bytes& bytes, letter_case letters = letter_case::lower) {
    static_assert(sizeof(*std::data(bytes)) == 1);
    const std::size_t start = to.size();
    to.resize(start + 2 * std::size(bytes));
    char* digit = to.data() + start;
    for (const auto element : bytes) {
        const auto byte = static_cast<unsigned char>(element);
        *digit++ = hex_digit(byte / 16U, letters);
        *digit++ = hex_digit(byte, letters);
    }
}

template <class Bytes>
std::string to_hex(const Bytes& bytes, letter_case letters = letter_case::lower) {
    std::string text;
    append_hex(text, bytes, letters);
    return text;
}

// Nothing unless the text consists of pairs of digits, in either case.
inline std::optional<std::string> from_hex(std::string_view text) {
    std::string bytes;
    bytes.reserve(text.size() / 2);
    for (; !text.empty(); text.remove_prefix(2)) {
        const int byte = hex_byte(text);
        if (byte < 0) return std::nullopt;
        bytes += static_cast<char>(byte);
    }
    return bytes;
}

}  // namespace mqb::base
