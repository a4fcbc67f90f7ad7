#include "numbers.hpp"

#include "conversion/json_reader.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>

namespace mqb::clickhouse {

namespace {

void append_positional(std::string& json, const exact_number& number, int scale) {
    if (number.is_negative) json += '-';
    const std::int64_t lowest = std::clamp<std::int64_t>(number.exponent, -scale, 0);
    for (std::int64_t power = std::max<std::int64_t>(number.whole_digits(), 1) - 1; power >= lowest; --power) {
        if (power == -1) json += '.';
        json += number.digit_at(power);
    }
}

template <class Float, class... Precision>
bool prints_as(const exact_number& number, Float value, Precision... precision) {
    std::array<char, 800> buffer;
    const auto [end, error] = std::to_chars(buffer.begin(), buffer.end(), value, std::chars_format::scientific, precision...);
    return error == std::errc() && exact_number({buffer.data(), end}) == number;
}

template <class Float>
bool keeps_digits(Float value, std::string_view text) {
    using limits = std::numeric_limits<Float>;
    if (text.size() <= limits::digits10 && std::isnormal(value)) return true;
    const exact_number number(text);
    // Some producers print a double with digits that identify it but are not the closest ones.
    const bool is_printed_double = std::is_same_v<Float, double> && number.exponent < 0 && number.digits.size() <= limits::max_digits10;
    if (is_printed_double) return true;
    return prints_as(number, value) || prints_as(number, value, static_cast<int>(number.digits.size()) - 1);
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
        if (!conversion::is_json_number(text)) throw misfit("is not a number");
        if (!keeps_digits(value, text)) lose_precision(policy);
        json += text;
    }
}

}  // namespace

exact_number::exact_number(std::string_view text) {
    if (!conversion::is_json_number(text)) throw misfit("is not a number");
    std::size_t index = text.starts_with('-') ? 1 : 0;
    for (bool is_fraction = false; index < text.size() && text[index] != 'e' && text[index] != 'E'; ++index) {
        if (is_fraction) --exponent;
        if (text[index] == '.')
            is_fraction = true;
        else if (text[index] != '0' || !digits.empty())
            digits += text[index];
    }
    if (index < text.size()) {
        const std::string_view power_text = text.substr(index + (text[index + 1] == '+' ? 2 : 1));
        std::int32_t power = 0;
        if (std::from_chars(power_text.begin(), power_text.end(), power).ec != std::errc()) throw misfit("is out of range");
        exponent += power;
    }
    for (; digits.ends_with('0'); ++exponent) digits.pop_back();
    if (digits.empty()) exponent = 0;
    is_negative = text.starts_with('-') && !digits.empty();
}

char exact_number::digit_at(std::int64_t power) const noexcept {
    if (power < exponent || power >= whole_digits()) return '0';
    return digits[static_cast<std::size_t>(whole_digits() - 1 - power)];
}

void append_integer(std::string& json, const column_type& type, std::string_view text) {
    const exact_number number(text);
    if (number.exponent < 0) throw misfit("is not an integer");
    const std::string& limit = number.is_negative ? type.min_digits : type.max_digits;
    const bool is_as_long = number.whole_digits() == std::ssize(limit);
    if (number.whole_digits() > std::ssize(limit) || (is_as_long && number.digits > limit)) throw misfit("is out of range");
    append_positional(json, number, 0);
}

void append_decimal(std::string& json, const column_type& type, std::string_view text, excess_digits policy) {
    const exact_number number(text);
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
