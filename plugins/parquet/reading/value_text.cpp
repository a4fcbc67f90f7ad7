#include "value_text.hpp"

#include <charconv>
#include <chrono>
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

void append_padded(std::string& json, std::int64_t value, std::size_t width) {
    const std::size_t start = json.size();
    append_chars(json, value);
    const std::size_t digits = json.size() - start;
    if (digits < width) json.insert(start, width - digits, '0');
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
    // The years of <chrono> have 16 bits, but the calendar repeats every 400 years.
    constexpr std::int64_t days_per_era = 146'097;
    const std::chrono::year_month_day date{std::chrono::sys_days{std::chrono::days{days % days_per_era}}};
    const std::int64_t year = static_cast<int>(date.year()) + days / days_per_era * 400;
    if (year < 0) json += '-';
    if (year > 9999) json += '+';
    append_padded(json, std::abs(year), 4);
    json += '-';
    append_padded(json, static_cast<unsigned>(date.month()), 2);
    json += '-';
    append_padded(json, static_cast<unsigned>(date.day()), 2);
}

void append_time_of_day(std::string& json, std::int64_t ticks, time_scale scale) {
    const std::int64_t seconds = ticks / scale.ticks_per_second;
    const std::int64_t nanos = ticks % scale.ticks_per_second * (nanos_per_second / scale.ticks_per_second);
    append_padded(json, seconds / 3600, 2);
    json += ':';
    append_padded(json, seconds / 60 % 60, 2);
    json += ':';
    append_padded(json, seconds % 60, 2);
    if (nanos != 0) {
        json += '.';
        append_padded(json, nanos, 9);
        while (json.ends_with("000")) json.resize(json.size() - 3);
    }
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
    if (unscaled.starts_with('-')) {
        json += '-';
        unscaled.remove_prefix(1);
    }
    if (unscaled.size() <= scale) json.append(scale + 1 - unscaled.size(), '0');
    json += unscaled;
    if (scale > 0) json.insert(json.size() - scale, 1, '.');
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
    const std::int64_t ticks_per_day = seconds_per_day * scale.ticks_per_second;
    days += ticks / ticks_per_day;
    ticks %= ticks_per_day;
    if (ticks < 0) {
        ticks += ticks_per_day;
        --days;
    }
    json += '"';
    append_calendar_day(json, days);
    json += 'T';
    append_time_of_day(json, ticks, scale);
    json += '"';
}

}  // namespace mqb::parquet_format::reading
