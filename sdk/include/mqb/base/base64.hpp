// Base64 with the standard alphabet and padding (RFC 4648).
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::base {

namespace detail {

inline constexpr std::string_view base64_alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
inline constexpr std::uint8_t base64_invalid = 64;
inline constexpr std::array<std::uint8_t, 256> base64_values = [] {
    std::array<std::uint8_t, 256> values{};
    values.fill(base64_invalid);
    for (std::size_t i = 0; i < base64_alphabet.size(); ++i)
        values[static_cast<unsigned char>(base64_alphabet[i])] = static_cast<std::uint8_t>(i);
    return values;
}();

}  // namespace detail

// The six bits that a character stands for. Nothing if it is not in the alphabet.
constexpr std::optional<std::uint8_t> base64_digit_value(char digit) noexcept {
    const std::uint8_t value = detail::base64_values[static_cast<unsigned char>(digit)];
    return value == detail::base64_invalid ? std::nullopt : std::optional(value);
}

constexpr std::size_t base64_size(std::size_t bytes) noexcept { return (bytes + 2) / 3 * 4; }

// Writes base64_size(bytes.size()) characters and returns the end of the output.
inline char* put_base64(char* to, std::string_view bytes) noexcept {
    const auto byte = [bytes](std::size_t i) -> unsigned { return i < bytes.size() ? static_cast<unsigned char>(bytes[i]) : 0u; };
    for (std::size_t i = 0; i < bytes.size(); i += 3) {
        const unsigned group = byte(i) << 16 | byte(i + 1) << 8 | byte(i + 2);
        *to++ = detail::base64_alphabet[group >> 18];
        *to++ = detail::base64_alphabet[group >> 12 & 63];
        *to++ = i + 1 < bytes.size() ? detail::base64_alphabet[group >> 6 & 63] : '=';
        *to++ = i + 2 < bytes.size() ? detail::base64_alphabet[group & 63] : '=';
    }
    return to;
}

inline void append_base64(std::string& to, std::string_view data) {
    const std::size_t at = to.size();
    to.resize(at + base64_size(data.size()));
    put_base64(to.data() + at, data);
}

// Whether the unused bits of the last character must be zero, which gives each byte string exactly one encoding.
enum class base64_rule { canonical, lenient };

// Writes at most 3 bytes for every 4 characters. Returns their number, or nothing if the text is not base64.
inline std::optional<std::size_t> read_base64(char* to, std::string_view text, base64_rule rule = base64_rule::canonical) noexcept {
    if (text.size() % 4 != 0) return std::nullopt;
    for (int padding = 0; padding < 2 && text.ends_with('='); ++padding) text.remove_suffix(1);
    const char* const start = to;
    std::uint32_t bits = 0;
    unsigned held = 0;
    for (const char c : text) {
        const std::uint8_t value = detail::base64_values[static_cast<unsigned char>(c)];
        if (value == detail::base64_invalid) return std::nullopt;
        bits = bits << 6 | value;
        held += 6;
        if (held >= 8) {
            held -= 8;
            *to++ = static_cast<char>(bits >> held & 0xff);
        }
    }
    if (rule == base64_rule::canonical && (bits & ((1u << held) - 1)) != 0) return std::nullopt;
    return static_cast<std::size_t>(to - start);
}

}  // namespace mqb::base
