#include "writing/numbers.hpp"

#include "writing/misfit.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <limits>

namespace mqb::parquet_format {

namespace {

constexpr auto powers_of_ten = [] {
    std::array<int128, max_precision + 1> powers{1};
    for (std::size_t index = 1; index < powers.size(); ++index) powers[index] = powers[index - 1] * 10;
    return powers;
}();

int128 power_of_ten(std::int64_t exponent) { return powers_of_ten[static_cast<std::size_t>(exponent)]; }

bool skip_character(std::string_view& text, char character) {
    if (!text.starts_with(character)) return false;
    text.remove_prefix(1);
    return true;
}

std::string_view take_digits(std::string_view& text) {
    std::size_t count = 0;
    while (count < text.size() && text[count] >= '0' && text[count] <= '9') ++count;
    const std::string_view digits(text.data(), count);
    text.remove_prefix(count);
    return digits;
}

std::optional<std::int64_t> take_exponent(std::string_view& text) {
    constexpr std::int64_t saturation = 1LL << 40;
    const bool is_negative = skip_character(text, '-');
    if (!is_negative) skip_character(text, '+');
    const std::string_view digits = take_digits(text);
    if (digits.empty()) return std::nullopt;
    std::int64_t exponent = 0;
    for (const char digit : digits) exponent = std::min(exponent * 10 + (digit - '0'), saturation);
    return is_negative ? -exponent : exponent;
}

void add_digits(exact_number& number, std::string_view digits) {
    while (number.digits == 0 && digits.starts_with('0')) digits.remove_prefix(1);
    number.digits += std::ssize(digits);
    if (number.digits > max_precision) return;
    int128 coefficient = number.coefficient;
    for (const char digit : digits) coefficient = coefficient * 10 + (digit - '0');
    number.coefficient = coefficient;
}

template <class Float>
bool survives_printing(const exact_number& number) {
    Float value = 0;
    if (std::from_chars(number.text.begin(), number.text.end(), value).ec != std::errc()) return false;
    std::array<char, 32> buffer;
    const char* const end = std::to_chars(buffer.begin(), buffer.end(), value, std::chars_format::scientific).ptr;
    const exact_number printed = exact_number::parse({buffer.data(), end}).value();
    return printed.digits == number.digits && printed.coefficient == number.coefficient && printed.exponent == number.exponent;
}

bool is_integer_between(const exact_number& number, int128 minimum, int128 maximum) {
    if (!number.is_integer_literal || number.digits + number.exponent > max_precision) return false;
    const int128 value = number.coefficient * power_of_ten(number.exponent);
    return value >= minimum && value <= maximum;
}

}  // namespace

std::optional<exact_number> exact_number::parse(std::string_view text) {
    exact_number number{.text = text};
    const bool is_negative = skip_character(text, '-');
    std::string_view whole = take_digits(text);
    if (whole.empty() || (whole.size() > 1 && whole.front() == '0')) return std::nullopt;
    number.is_integer_literal = text.empty();
    std::string_view fraction;
    if (skip_character(text, '.')) {
        fraction = take_digits(text);
        if (fraction.empty()) return std::nullopt;
    }
    if (skip_character(text, 'e') || skip_character(text, 'E')) {
        const std::optional<std::int64_t> exponent = take_exponent(text);
        if (!exponent) return std::nullopt;
        number.exponent = *exponent;
    }
    if (!text.empty()) return std::nullopt;

    while (fraction.ends_with('0')) fraction.remove_suffix(1);
    number.exponent -= std::ssize(fraction);
    for (; fraction.empty() && whole.ends_with('0'); ++number.exponent) whole.remove_suffix(1);
    add_digits(number, whole);
    add_digits(number, fraction);
    if (number.digits == 0) number.exponent = 0;
    if (is_negative) number.coefficient = -number.coefficient;
    return number;
}

int128 exact_number::scaled(int precision, int scale) const {
    const std::int64_t shift = exponent + scale;
    if (shift < 0) throw misfit(scale == 0 ? "has a fraction" : "has too many decimal places");
    if (digits + shift > precision) throw misfit("is out of range");
    return coefficient * power_of_ten(shift);
}

bool exact_number::fits_double() const {
    if (is_integer_literal) return is_integer_between(*this, -(1LL << 53), 1LL << 53);
    if (digits <= 15 && std::abs(exponent) < 290) return true;
    return survives_printing<double>(*this);
}

bool exact_number::fits_float() const {
    if (is_integer_literal) return is_integer_between(*this, -(1 << 24), 1 << 24);
    return survives_printing<float>(*this);
}

double exact_number::nearest_double() const {
    double value = 0;
    if (std::from_chars(text.begin(), text.end(), value).ec != std::errc()) throw misfit("is out of range");
    return value;
}

std::optional<double> parse_non_finite(std::string_view text) {
    if (text == "NaN") return std::numeric_limits<double>::quiet_NaN();
    if (text == "Infinity") return std::numeric_limits<double>::infinity();
    if (text == "-Infinity") return -std::numeric_limits<double>::infinity();
    return std::nullopt;
}

number_range number_range::with_non_finite() const {
    return {.whole_digits = max_precision + 1, .scale = scale, .fits_int64 = false, .fits_uint64 = false, .fits_double = fits_double};
}

number_range number_range::with(const exact_number& number) const {
    constexpr std::int64_t too_many = max_precision + 1;
    return {
        .whole_digits = std::clamp(number.digits + number.exponent, whole_digits, too_many),
        .scale = std::clamp(-number.exponent, scale, too_many),
        .fits_int64 = fits_int64 && is_integer_between(number, INT64_MIN, INT64_MAX),
        .fits_uint64 = fits_uint64 && is_integer_between(number, 0, UINT64_MAX),
        .fits_double = fits_double && number.fits_double(),
    };
}

}  // namespace mqb::parquet_format
