// Exact functions on numbers and their bits, and approximate ones that compute in binary floating point.
#include "core/expressions/library/text_library.hpp"
#include "core/expressions/library/text_support.hpp"

#include <mqb/base/decimals/digits.hpp>

#include <charconv>
#include <cmath>
#include <numbers>

namespace mqb::core::expressions::text_library {

namespace {

double read_real(const call& c, std::size_t i = 0) {
    char digits[decimal_text_size];
    const std::size_t size = write_decimal(read_number(c, i), digits);
    double real = 0;
    if (std::from_chars(digits, digits + size, real).ec != std::errc{}) reject(c, i, "is outside the range of floating-point numbers");
    return real;
}

value real_value(const call& c, double real) {
    c.by.spend(c.at, 8);
    char digits[32];
    const char* const end = std::to_chars(digits, digits + sizeof digits, real, std::chars_format::scientific).ptr;
    decimal shortest;
    if (read_decimal({digits, end}, shortest) != reading::number) c.by.fail(c.at, '"' + c.by.described(c.at) + "\" has no finite result");
    return value::of(shortest);
}

value logarithm(const call& c) {
    const double operand = read_real(c);
    if (c.size() == 1) return real_value(c, std::log(operand));
    const long double base = read_real(c, 1);
    if (base <= 0 || base == 1) reject(c, 1, "must be positive and not 1");
    // The extra precision makes log(1000, 10) exactly 3.
    return real_value(c, static_cast<double>(std::log(static_cast<long double>(operand)) / std::log(base)));
}

value real_power(const call& c) {
    const decimal base = read_number(c, 0);
    const auto exponent = whole(read_number(c, 1));
    c.by.spend(c.at, 8);
    if (exponent && *exponent >= -9999 && *exponent <= 9999 && !base.is_zero()) {
        if (const auto exact = power(base, static_cast<int>(*exponent))) return value::of(*exact);
    }
    return real_value(c, std::pow(read_real(c, 0), read_real(c, 1)));
}

value clamp_value(const call& c) {
    if (c.by.order(c.at, c[1], c[2]) > 0) reject(c, 1, "must not be greater than the upper bound");
    if (c.by.order(c.at, c[0], c[1]) < 0) return c[1];
    return c.by.order(c.at, c[0], c[2]) > 0 ? c[2] : c[0];
}

value sign_of_number(const call& c) { return value::of(decimal::of(std::clamp(compare(read_number(c, 0), decimal{}), -1, 1))); }

value round_even(const call& c) {
    const decimal operand = read_number(c, 0);
    const auto places = static_cast<int>(read_count(c, 1, 0, decimal::most_digits));
    const int dropped = -places - operand.exponent;
    rounding direction = rounding::half_away;
    if (dropped > 0 && dropped <= decimal::most_digits) {
        const u128 last_place = base::decimals::powers_of_ten[static_cast<std::size_t>(dropped)];
        const bool is_tie_after_even = operand.coefficient() % (2 * last_place) == last_place / 2;
        if (is_tie_after_even) direction = rounding::to_zero;
    }
    return value::of(rounded(operand, places, direction).value());
}

value wide_value(const call& c, wide_integer bits) {
    const u128 magnitude = bits < 0 ? -static_cast<u128>(bits) : static_cast<u128>(bits);
    if (magnitude >= base::decimals::coefficient_end) c.by.fail(c.at, "the result needs more than 38 digits");
    return value::of(decimal::of(magnitude, 0, bits < 0));
}

value shift_bits_left(const call& c) {
    const wide_integer bits = read_integer(c, 0);
    const std::size_t places = read_count(c, 1, 0, 127);
    const auto moved = static_cast<wide_integer>(static_cast<u128>(bits) << places);
    if (moved >> places != bits) c.by.fail(c.at, "the result needs more than 38 digits");
    return wide_value(c, moved);
}

constexpr function math_table[] = {
    {"clamp", 3, 3, false, true, &clamp_value},
    {"sign", 1, 1, false, true, &sign_of_number},
    {"roundEven", 1, 2, false, true, &round_even},
    {"pow", 2, 2, false, true, &real_power},
    {"log", 1, 2, false, true, &logarithm},
    {"log2", 1, 1, false, true, [](const call& c) { return real_value(c, std::log2(read_real(c))); }},
    {"log10", 1, 1, false, true, [](const call& c) { return real_value(c, std::log10(read_real(c))); }},
    {"sqrt", 1, 1, false, true, [](const call& c) { return real_value(c, std::sqrt(read_real(c))); }},
    {"exp", 1, 1, false, true, [](const call& c) { return real_value(c, std::exp(read_real(c))); }},
    {"sin", 1, 1, false, true, [](const call& c) { return real_value(c, std::sin(read_real(c))); }},
    {"cos", 1, 1, false, true, [](const call& c) { return real_value(c, std::cos(read_real(c))); }},
    {"tan", 1, 1, false, true, [](const call& c) { return real_value(c, std::tan(read_real(c))); }},
    {"asin", 1, 1, false, true, [](const call& c) { return real_value(c, std::asin(read_real(c))); }},
    {"acos", 1, 1, false, true, [](const call& c) { return real_value(c, std::acos(read_real(c))); }},
    {"atan", 1, 1, false, true, [](const call& c) { return real_value(c, std::atan(read_real(c))); }},
    {"atan2", 2, 2, false, true, [](const call& c) { return real_value(c, std::atan2(read_real(c, 0), read_real(c, 1))); }},
    {"pi", 0, 0, false, true, [](const call& c) { return real_value(c, std::numbers::pi); }},
    {"bitAnd", 2, 2, false, true, [](const call& c) { return wide_value(c, read_integer(c, 0) & read_integer(c, 1)); }},
    {"bitOr", 2, 2, false, true, [](const call& c) { return wide_value(c, read_integer(c, 0) | read_integer(c, 1)); }},
    {"bitXor", 2, 2, false, true, [](const call& c) { return wide_value(c, read_integer(c, 0) ^ read_integer(c, 1)); }},
    {"bitNot", 1, 1, false, true, [](const call& c) { return wide_value(c, ~read_integer(c, 0)); }},
    {"shiftLeft", 2, 2, false, true, &shift_bits_left},
    {"shiftRight", 2, 2, false, true, [](const call& c) { return wide_value(c, read_integer(c, 0) >> read_count(c, 1, 0, 127)); }},
};

}  // namespace

std::span<const function> math_functions() noexcept { return math_table; }

}  // namespace mqb::core::expressions::text_library
