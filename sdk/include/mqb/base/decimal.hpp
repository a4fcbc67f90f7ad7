// Reads and writes decimal numbers of any length without rounding them. Arithmetic is left to the callers.
#pragma once

#include <mqb/base/text.hpp>

namespace mqb::base {

// The value is digits × 10^exponent. The digits neither begin nor end with 0, so zero has none; it also has no sign or exponent.
// They borrow from the text, in which a point can stand between `head` and `tail`.
struct decimal_digits {
    std::string_view head, tail;
    std::int64_t exponent = 0;
    bool is_negative = false;

    std::int64_t size() const noexcept { return static_cast<std::int64_t>(head.size() + tail.size()); }
    bool is_zero() const noexcept { return size() == 0; }
    // The digits before the point. For a number below 0.1, minus the zeros after the point.
    std::int64_t whole_digits() const noexcept { return size() + exponent; }
    // The digit that counts 10^power.
    char digit_at(std::int64_t power) const noexcept {
        if (power < exponent || power >= whole_digits()) return '0';
        const auto index = static_cast<std::size_t>(whole_digits() - 1 - power);
        return index < head.size() ? head[index] : tail[index - head.size()];
    }
    // Whether the value × 10^scale is an integer.
    bool is_exact_at(std::int64_t scale) const noexcept { return is_zero() || exponent + scale >= 0; }

    // The digits as an integer with the sign. The caller has checked that size() digits fit the type.
    template <class Integer>
    Integer coefficient() const noexcept {
        Integer value = 0;
        for (const char digit : head) value = value * 10 + (digit - '0');
        for (const char digit : tail) value = value * 10 + (digit - '0');
        return is_negative ? -value : value;
    }
    // Appends the digits of the value × 10^scale, none for zero. The caller has checked is_exact_at(scale) and whole_digits().
    void append_unscaled(std::string& to, std::int64_t scale) const {
        if (is_zero()) return;
        to.append(head).append(tail).append(static_cast<std::size_t>(exponent + scale), '0');
    }

    bool operator==(const decimal_digits& other) const noexcept {
        if (is_negative != other.is_negative || exponent != other.exponent || size() != other.size()) return false;
        for (std::int64_t power = exponent; power < whole_digits(); ++power)
            if (digit_at(power) != other.digit_at(power)) return false;
        return true;
    }
};

// A number as it was written: [+|-] whole [. fraction] [e|E [+|-] exponent]. It borrows from the text.
struct scanned_number {
    static constexpr std::int64_t max_exponent = std::int64_t{1} << 40;

    std::string_view whole, fraction;  // one of them can be empty
    std::int64_t exponent = 0;         // saturates at ±max_exponent
    bool is_negative = false;
    bool has_point = false;
    bool has_exponent = false;
    bool is_json = false;  // not +1, 01, .5 or 1.

    bool is_integer_literal() const noexcept { return !has_point && !has_exponent; }

    decimal_digits digits() const noexcept {
        decimal_digits number{whole, fraction, exponent, is_negative};
        while (number.tail.ends_with('0')) number.tail.remove_suffix(1);
        number.exponent -= static_cast<std::int64_t>(number.tail.size());
        for (; number.tail.empty() && number.head.ends_with('0'); ++number.exponent) number.head.remove_suffix(1);
        while (number.head.starts_with('0')) number.head.remove_prefix(1);
        while (number.head.empty() && number.tail.starts_with('0')) number.tail.remove_prefix(1);
        return number.is_zero() ? decimal_digits{} : number;
    }
};

// Nothing unless the whole text is a number. Blanks, NaN and infinities are not.
inline std::optional<scanned_number> scan_number(std::string_view text) noexcept {
    std::optional<scanned_number> number(std::in_place);
    number->is_negative = take_character(text, '-');
    const bool has_plus = !number->is_negative && take_character(text, '+');
    number->whole = take_digits(text);
    number->has_point = take_character(text, '.');
    if (number->has_point) number->fraction = take_digits(text);
    bool is_complete = !number->whole.empty() || !number->fraction.empty();
    number->has_exponent = take_character(text, 'e') || take_character(text, 'E');
    if (number->has_exponent) {
        const bool is_exponent_negative = take_character(text, '-');
        if (!is_exponent_negative) take_character(text, '+');
        const std::string_view digits = take_digits(text);
        is_complete = is_complete && !digits.empty();
        for (const char digit : digits) {
            const std::int64_t exponent = number->exponent * 10 + (digit - '0');
            number->exponent = exponent < scanned_number::max_exponent ? exponent : scanned_number::max_exponent;
        }
        if (is_exponent_negative) number->exponent = -number->exponent;
    }
    const bool has_json_whole = number->whole.size() == 1 || (!number->whole.empty() && number->whole.front() != '0');
    number->is_json = !has_plus && has_json_whole && number->has_point != number->fraction.empty();
    if (!is_complete || !text.empty()) number.reset();
    return number;
}

inline bool is_json_number(std::string_view text) noexcept {
    const std::optional<scanned_number> number = scan_number(text);
    return number && number->is_json;
}

// Appends unscaled / 10^scale, with exactly `scale` digits after the point. `unscaled` is an optional minus and digits without
// leading zeros; zero is "0" or empty.
inline void append_scaled(std::string& to, std::string_view unscaled, std::int64_t scale) {
    if (take_character(unscaled, '-')) to += '-';
    if (unscaled.empty()) unscaled = "0";
    if (scale <= 0) {
        to += unscaled;
        if (unscaled != "0") to.append(static_cast<std::size_t>(-scale), '0');
        return;
    }
    const auto places = static_cast<std::size_t>(scale);
    if (unscaled.size() <= places) to.append(places + 1 - unscaled.size(), '0');
    to += unscaled;
    to.insert(to.size() - places, 1, '.');
}

}  // namespace mqb::base
