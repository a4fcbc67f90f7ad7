// Converts between decimal digits and big-endian two's complement, in which Avro and Kafka Connect store decimals.
// Both directions take quadratic time, so callers limit the length.
#pragma once

#include <mqb/base/text.hpp>

#include <vector>

namespace mqb::base {

namespace detail {

// Multiplies a number by `factor` and adds `carry`. Its limbs are below Radix, and the least significant is first.
template <std::uint64_t Radix>
void multiply_and_add(std::vector<std::uint32_t>& limbs, std::uint64_t factor, std::uint64_t carry) {
    for (std::uint32_t& limb : limbs) {
        carry += limb * factor;
        limb = static_cast<std::uint32_t>(carry % Radix);
        carry /= Radix;
    }
    for (; carry != 0; carry /= Radix) limbs.push_back(static_cast<std::uint32_t>(carry % Radix));
}

inline std::uint64_t value_of_digits(std::string_view digits) noexcept {
    std::uint64_t value = 0;
    for (const char digit : digits) value = value * 10 + static_cast<std::uint64_t>(digit - '0');
    return value;
}

// Each byte is first inverted where `mask` has ones.
inline std::uint64_t value_of_bytes(std::string_view bytes, unsigned mask) noexcept {
    std::uint64_t value = 0;
    for (const char byte : bytes) value = value << 8U | (static_cast<unsigned char>(byte) ^ mask);
    return value;
}

inline void append_long_twos_complement(std::string& to, std::string_view digits, bool is_negative) {
    std::vector<std::uint32_t> limbs;
    limbs.reserve(digits.size() / 9 + 2);
    for (std::size_t size = digits.size() % 9; !digits.empty(); size = 9) {
        multiply_and_add<std::uint64_t{1} << 32U>(limbs, 1'000'000'000, value_of_digits(digits.substr(0, size)));
        digits.remove_prefix(size);
    }
    limbs.push_back(0);  // room for the sign
    if (is_negative) {
        bool carries = true;
        for (std::uint32_t& limb : limbs) {
            limb = ~limb + (carries ? 1 : 0);
            carries = carries && limb == 0;
        }
    }
    const std::size_t start = to.size();
    for (auto limb = limbs.rbegin(); limb != limbs.rend(); ++limb)
        for (int shift = 24; shift >= 0; shift -= 8) to += static_cast<char>(*limb >> shift);
    std::size_t first = start;
    while (first + 1 < to.size() && to[first] == ((to[first + 1] & 0x80) != 0 ? '\xff' : '\0')) ++first;
    to.erase(start, first - start);
}

}  // namespace detail

// Appends the shortest form, of at least one byte. The digits can have leading zeros, and none mean zero.
inline void append_twos_complement(std::string& to, std::string_view digits, bool is_negative) {
    if (digits.size() > 18) return detail::append_long_twos_complement(to, digits, is_negative);
    const auto magnitude = static_cast<std::int64_t>(detail::value_of_digits(digits));
    const std::int64_t value = is_negative ? -magnitude : magnitude;
    int shift = 0;
    while ((value >> shift) < INT8_MIN || (value >> shift) > INT8_MAX) shift += 8;
    for (; shift >= 0; shift -= 8) to += static_cast<char>(value >> shift);
}

// The integer as text, such as "-123". No bytes mean zero.
inline std::string twos_complement_text(std::string_view bytes) {
    const bool is_negative = !bytes.empty() && (bytes.front() & 0x80) != 0;
    const unsigned mask = is_negative ? 0xff : 0;
    if (bytes.size() <= 8) {
        const auto value = static_cast<std::int64_t>(detail::value_of_bytes(bytes, mask));
        return std::to_string(is_negative ? ~value : value);
    }
    constexpr std::uint64_t radix = 1'000'000'000;
    std::vector<std::uint32_t> limbs{0};
    for (std::size_t size = bytes.size() % 4; !bytes.empty(); size = 4) {
        detail::multiply_and_add<radix>(limbs, std::uint64_t{1} << 32U, detail::value_of_bytes(bytes.substr(0, size), mask));
        bytes.remove_prefix(size);
    }
    if (is_negative) detail::multiply_and_add<radix>(limbs, 1, 1);
    std::string text = is_negative ? "-" : "";
    for (auto limb = limbs.rbegin(); limb != limbs.rend(); ++limb) append_padded(text, *limb, limb == limbs.rbegin() ? 1 : 9);
    return text;
}

}  // namespace mqb::base
