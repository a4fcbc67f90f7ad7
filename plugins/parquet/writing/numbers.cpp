#include "writing/numbers.hpp"

#include "writing/misfit.hpp"

#include <mqb/base/decimal.hpp>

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
    const auto written = base::scan_number(text);
    if (!written || !written->is_json) return std::nullopt;
    const base::decimal_digits value = written->digits();
    return exact_number{.coefficient = value.size() <= max_precision ? value.coefficient<int128>() : 0,
                        .digits = value.size(),
                        .exponent = value.exponent,
                        .is_integer_literal = written->is_integer_literal(),
                        .text = text};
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
