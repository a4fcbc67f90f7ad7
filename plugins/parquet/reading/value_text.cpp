#include "value_text.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/base/time_printer.hpp>

#include <charconv>
#include <cmath>
#include <iterator>
#include <limits>

namespace mqb::parquet_format::reading {
namespace {

template <class... Arguments>
void append_chars(std::string& json, Arguments... arguments) {
    char text[48];
    const char* const end = std::to_chars(std::begin(text), std::end(text), arguments...).ptr;
    json.append(text, static_cast<std::size_t>(end - text));
}

template <class Real>
void append_shortest(std::string& json, Real value) {
    const auto magnitude = static_cast<double>(std::abs(value));
    if (std::isnan(value)) {
        json += "\"NaN\"";
    } else if (std::isinf(value)) {
        json += value < 0 ? "\"-Infinity\"" : "\"Infinity\"";
    } else if (magnitude >= 1e16 || (magnitude > 0 && magnitude < 1e-5)) {
        append_chars(json, value, std::chars_format::scientific);
    } else {
        const std::size_t start = json.size();
        append_chars(json, value, std::chars_format::fixed);
        if (json.find('.', start) == std::string::npos) json += ".0";
    }
}

void append_calendar_day(std::string& json, std::int64_t days) {
    const base::civil_date date = base::date_of(days);
    if (date.year > 9999) json += '+';
    base::append_date(json, date);
}

void append_time_of_day(std::string& json, std::int64_t ticks, time_scale scale) {
    const std::int64_t seconds = ticks / scale.ticks_per_second;
    const std::int64_t nanos = ticks % scale.ticks_per_second * (nanos_per_second / scale.ticks_per_second);
    base::append_clock(json, seconds);
    if (nanos != 0) base::append_fraction(json, nanos, 9, nanos % 1000 != 0 ? 9 : nanos % 1'000'000 != 0 ? 6 : 3);
    if (scale.is_utc) json += 'Z';
}

// DuckDB stores an infinite date or timestamp as the largest integer or its negation.
template <class Integer>
bool append_if_infinite(std::string& json, Integer value) {
    constexpr Integer largest = std::numeric_limits<Integer>::max();
    if (value != largest && value != -largest) return false;
    json += value < 0 ? "\"-infinity\"" : "\"infinity\"";
    return true;
}

}  // namespace

void append_signed(std::string& json, std::int64_t value) { append_chars(json, value); }
void append_unsigned(std::string& json, std::uint64_t value) { append_chars(json, value); }
void append_real(std::string& json, float value) { append_shortest(json, value); }
void append_real(std::string& json, double value) { append_shortest(json, value); }

void append_decimal(std::string& json, std::string_view unscaled, std::size_t scale) {
    base::append_scaled(json, unscaled, static_cast<std::int64_t>(scale));
}

void append_date(std::string& json, std::int32_t days) {
    if (append_if_infinite(json, days)) return;
    json += '"';
    append_calendar_day(json, days);
    json += '"';
}

void append_time(std::string& json, std::int64_t ticks, time_scale scale) {
    json += '"';
    append_time_of_day(json, ticks, scale);
    json += '"';
}

void append_timestamp(std::string& json, std::int64_t days, std::int64_t ticks, time_scale scale) {
    // In nanoseconds, the largest integer is an ordinary time in 2262.
    if (scale.ticks_per_second != nanos_per_second && append_if_infinite(json, ticks)) return;
    const auto [more_days, ticks_of_day] = base::floor_divide(ticks, seconds_per_day * scale.ticks_per_second);
    json += '"';
    append_calendar_day(json, days + more_days);
    json += 'T';
    append_time_of_day(json, ticks_of_day, scale);
    json += '"';
}

}  // namespace mqb::parquet_format::reading
