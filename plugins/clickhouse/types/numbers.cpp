#include "numbers.hpp"

#include <mqb/base/decimal.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <utility>

namespace mqb::clickhouse {

namespace {

void append_positional(std::string& json, const base::decimal_digits& number, int scale) {
    if (number.is_negative) json += '-';
    if (number.exponent >= 0 && !number.is_zero()) return number.append_unscaled(json, 0);
    const std::int64_t lowest = std::clamp<std::int64_t>(number.exponent, -scale, 0);
    for (std::int64_t power = std::max<std::int64_t>(number.whole_digits(), 1) - 1; power >= lowest; --power) {
        if (power == -1) json += '.';
        json += number.digit_at(power);
    }
}

template <class Float, class... Precision>
bool prints_as(const base::decimal_digits& number, Float value, Precision... precision) {
    std::array<char, 800> buffer;
    const auto [end, error] = std::to_chars(buffer.begin(), buffer.end(), value, std::chars_format::scientific, precision...);
    return error == std::errc() && exact_number({buffer.data(), end}) == number;
}

template <class Float>
bool keeps_digits(Float value, std::string_view text) {
    using limits = std::numeric_limits<Float>;
    if (text.size() <= limits::digits10 && std::isnormal(value)) return true;
    const base::decimal_digits number = exact_number(text);
    // Some producers print a double with digits that identify it but are not the closest ones.
    const bool is_printed_double = std::is_same_v<Float, double> && number.exponent < 0 && number.size() <= limits::max_digits10;
    if (is_printed_double) return true;
    return prints_as(number, value) || prints_as(number, value, static_cast<int>(number.size()) - 1);
}

template <class Float>
void append_float(std::string& json, std::string_view text, excess_digits policy) {
    Float value = 0;
    const auto [end, error] = std::from_chars(text.begin(), text.end(), value);
    if (error == std::errc::result_out_of_range) throw misfit("is out of range");
    if (error != std::errc() || end != text.end()) throw misfit("is not a number");
    if (std::isnan(value)) {
        json += R"("nan")";
    } else if (std::isinf(value)) {
        json += value < 0 ? R"("-inf")" : R"("inf")";
    } else {
        if (!base::is_json_number(text)) throw misfit("is not a number");
        if (!keeps_digits(value, text)) lose_precision(policy);
        json += text;
    }
}

}  // namespace

base::decimal_digits exact_number(std::string_view text) {
    const auto number = base::scan_number(text);
    if (!number || !number->is_json) throw misfit("is not a number");
    if (!std::in_range<std::int32_t>(number->exponent)) throw misfit("is out of range");
    return number->digits();
}

void append_integer(std::string& json, const column_type& type, std::string_view text) {
    const base::decimal_digits number = exact_number(text);
    if (number.exponent < 0) throw misfit("is not an integer");
    const std::string& limit = number.is_negative ? type.min_digits : type.max_digits;
    const bool is_as_long = number.whole_digits() == std::ssize(limit);
    if (number.whole_digits() > std::ssize(limit) || (is_as_long && std::string(number.head).append(number.tail) > limit))
        throw misfit("is out of range");
    append_positional(json, number, 0);
}

void append_decimal(std::string& json, const column_type& type, std::string_view text, excess_digits policy) {
    const base::decimal_digits number = exact_number(text);
    if (number.whole_digits() > type.size - type.scale) throw misfit("is out of range");
    if (number.exponent < -type.scale) lose_precision(policy);
    // Inside a JSON column, the server reads an unquoted number as a double first.
    json += '"';
    append_positional(json, number, type.scale);
    json += '"';
}

void append_floating(std::string& json, int bits, std::string_view text, excess_digits policy) {
    if (bits == 32)
        append_float<float>(json, text, policy);
    else
        append_float<double>(json, text, policy);
}

}  // namespace mqb::clickhouse
