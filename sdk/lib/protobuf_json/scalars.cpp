#include "protobuf_json/scalars.hpp"

#include <mqb/base/time_scanner.hpp>
#include <mqb/sdk/base64.hpp>

#include <google/protobuf/util/time_util.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

namespace mqb::protobuf_json {

namespace {

using google::protobuf::util::TimeUtil;

constexpr std::string_view decimal_digits = "0123456789";
constexpr std::size_t nanosecond_digits = 9;

bool read_whole_number(std::string_view text, auto& number) {
    const char* const end = text.data() + text.size();
    const auto result = std::from_chars(text.data(), end, number);
    return result.ec == std::errc() && result.ptr == end;
}

std::string_view number_text(const sdk::json_value& value) {
    return value.is(sdk::json_kind::text) ? value.text : expect(value, sdk::json_kind::number).text;
}

std::string text_of_real(auto number, auto... format) {
    std::array<char, 320> buffer{};
    return {buffer.data(), std::to_chars(buffer.data(), buffer.data() + buffer.size(), number, format...).ptr};
}

std::string significant_digits(std::string_view number) {
    std::string digits(number.substr(0, number.find_first_of("eE")));
    std::erase(digits, '.');
    digits.erase(0, digits.find_first_not_of("-0"));
    digits.erase(digits.find_last_not_of('0') + 1);
    return digits;
}

// Other programs write a large double either exactly or with its shortest digits.
bool denotes(std::string_view integer, auto number) {
    if (integer == text_of_real(number, std::chars_format::fixed, 0)) return true;
    return significant_digits(integer) == significant_digits(text_of_real(number, std::chars_format::scientific));
}

void check_nanoseconds(std::string_view fraction) {
    if (fraction.find_first_not_of('0', nanosecond_digits) != std::string_view::npos)
        throw changed_value("the time is more precise than a nanosecond");
}

// Such as 30 February, 24:00 or a leap second. Current versions of libprotobuf would move it to another day or minute.
bool is_impossible_time(std::string_view text, const base::scanned_time& time) {
    if (time) return time.is_leap_second || time.second_of_day == base::seconds_per_day;
    constexpr std::size_t seconds_end = std::string_view("2026-01-31T12:00:00").size();
    const bool has_standard_layout = text.size() > seconds_end && text[4] == '-' && text[10] == 'T' && text[16] == ':';
    return has_standard_layout && time.position < seconds_end - 1;
}

}  // namespace

const sdk::json_value& expect(const sdk::json_value& value, sdk::json_kind kind) {
    if (!value.is(kind)) throw error(std::string("expected ") + sdk::name_of(kind) + ", not " + sdk::name_of(value.kind));
    return value;
}

template <class Integer>
Integer read_integer(const sdk::json_value& value) {
    using limits = std::numeric_limits<Integer>;
    const std::string_view text = number_text(value);
    Integer integer = 0;
    if (read_whole_number(text, integer)) return integer;
    double real = 0;
    const bool is_integral = read_whole_number(text, real) && real == std::trunc(real);
    const std::string digits = real == 0 ? "0" : text_of_real(real, std::chars_format::fixed, 0);
    if (!is_integral || !read_whole_number(digits, integer))
        throw error("expected an integer from " + std::to_string(limits::min()) + " to " + std::to_string(limits::max()));
    if (significant_digits(digits) != significant_digits(text))
        throw changed_value("the number would be rounded; write an integer in the field's range, without a fraction or exponent");
    return integer;
}

template <class Real>
Real read_real(const sdk::json_value& value) {
    using limits = std::numeric_limits<Real>;
    const std::string_view text = number_text(value);
    if (text == "NaN" || text == "nan" || text == "-nan") return limits::quiet_NaN();
    if (text == "Infinity" || text == "inf") return limits::infinity();
    if (text == "-Infinity" || text == "-inf") return -limits::infinity();
    constexpr bool is_double = std::is_same_v<Real, double>;
    Real number = 0;
    if (!read_whole_number(text, number) || !std::isfinite(number))
        throw error(std::string("expected a number in the range of a ") + (is_double ? "double" : "float"));
    const bool is_long_integer = text.size() > limits::digits10 && text.find_first_of(".eE") == std::string_view::npos;
    if (!is_long_integer || denotes(text, number)) return number;
    if (is_double) throw changed_value("a double would round this integer");
    throw error("a float would round this integer");
}

template std::int32_t read_integer(const sdk::json_value&);
template std::int64_t read_integer(const sdk::json_value&);
template std::uint32_t read_integer(const sdk::json_value&);
template std::uint64_t read_integer(const sdk::json_value&);
template float read_real(const sdk::json_value&);
template double read_real(const sdk::json_value&);

// Both alphabets are valid, with or without padding.
std::string read_bytes(const sdk::json_value& value) {
    std::string text = expect(value, sdk::json_kind::text).text;
    std::ranges::replace(text, '-', '+');
    std::ranges::replace(text, '_', '/');
    text.resize((text.size() + 3) / 4 * 4, '=');
    std::string bytes(text.size(), '\0');
    const auto size = sdk::read_base64(bytes.data(), text);
    if (!size) throw error("expected base64");
    bytes.resize(*size);
    return bytes;
}

seconds_and_nanos read_timestamp(const sdk::json_value& value) {
    constexpr const char* expected = "expected a timestamp such as 2026-01-31T12:00:00Z, in the years 1 to 9999";
    const std::string& text = expect(value, sdk::json_kind::text).text;
    const base::scanned_time time = base::scan_time(text);
    if (is_impossible_time(text, time)) throw changed_value(expected + base::time_fault_note(text));
    const bool is_instant = time && time.has_clock && time.offset;
    if (!is_instant || time.utc_seconds() < TimeUtil::kTimestampMinSeconds || time.utc_seconds() > TimeUtil::kTimestampMaxSeconds)
        throw error(expected + base::time_fault_note(text));
    check_nanoseconds(time.fraction);
    return {time.utc_seconds(), time.nanoseconds()};
}

seconds_and_nanos read_duration(const sdk::json_value& value) {
    const std::string_view text = expect(value, sdk::json_kind::text).text;
    const std::string_view number = text.substr(0, text.size() - 1);
    const std::size_t point = number.find('.');
    std::string fraction(point == std::string_view::npos ? "" : number.substr(point + 1));
    seconds_and_nanos duration;
    const bool is_well_formed = text.ends_with('s') && fraction.find_first_not_of(decimal_digits) == std::string::npos &&
                                read_whole_number(number.substr(0, point), duration.seconds);
    if (!is_well_formed || duration.seconds < TimeUtil::kDurationMinSeconds || duration.seconds > TimeUtil::kDurationMaxSeconds)
        throw error("expected a duration such as 1.5s, of at most 10,000 years");
    check_nanoseconds(fraction);
    fraction.resize(nanosecond_digits, '0');
    read_whole_number(fraction, duration.nanos);
    if (text.starts_with('-')) duration.nanos = -duration.nanos;
    return duration;
}

}  // namespace mqb::protobuf_json
