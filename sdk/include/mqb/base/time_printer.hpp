// Writes dates and times as ISO 8601 and HTTP do.
#pragma once

#include <mqb/base/calendar.hpp>
#include <mqb/base/text.hpp>

namespace mqb::base {

// Compact is 20260131T100000.
enum class time_style { separated, compact };

namespace detail {

inline void append_time_field(std::string& to, char separator, std::int64_t field, time_style style) {
    if (style == time_style::separated) to += separator;
    to += static_cast<char>('0' + field / 10);
    to += static_cast<char>('0' + field % 10);
}

}  // namespace detail

// 2026-01-31. The year has at least four digits and a minus if it is negative; a caller that wants a plus after 9999 writes it first.
inline void append_date(std::string& to, const civil_date& date, time_style style = time_style::separated) {
    if (date.year < 0) to += '-';
    append_padded(to, date.year < 0 ? -date.year : date.year, 4);
    detail::append_time_field(to, '-', date.month, style);
    detail::append_time_field(to, '-', date.day, style);
}

// 10:00:00. The seconds are not negative, and the hours have no limit.
inline void append_clock(std::string& to, std::int64_t seconds, time_style style = time_style::separated) {
    append_padded(to, seconds / 3600, 2);
    detail::append_time_field(to, ':', seconds / 60 % 60, style);
    detail::append_time_field(to, ':', seconds % 60, style);
}

// A point and the `scale` digits of `ticks`, without trailing zeros beyond `min_digits`. Nothing if no digit remains.
inline void append_fraction(std::string& to, std::int64_t ticks, int scale, int min_digits = 0) {
    for (; scale > 0 && scale > min_digits && ticks % 10 == 0; --scale) ticks /= 10;
    if (scale == 0) return;
    to += '.';
    append_padded(to, ticks, scale);
}

// 2026-01-31T10:00:00, for seconds since 1970.
inline void append_date_time(std::string& to, std::int64_t seconds, char separator = 'T', time_style style = time_style::separated) {
    const auto [days, second_of_day] = floor_divide(seconds, seconds_per_day);
    append_date(to, date_of(days), style);
    to += separator;
    append_clock(to, second_of_day, style);
}

// 2026-01-31T10:00:00.5Z.
inline void append_utc_time(std::string& to, std::int64_t seconds, std::uint32_t nanoseconds, int min_digits = 0) {
    append_date_time(to, seconds);
    append_fraction(to, nanoseconds, 9, min_digits);
    to += 'Z';
}

// Sat, 31 Jan 2026 10:00:00 GMT.
inline std::string http_date(std::int64_t seconds) {
    constexpr std::string_view weekdays = "ThuFriSatSunMonTueWed";
    constexpr std::string_view months = "JanFebMarAprMayJunJulAugSepOctNovDec";
    const auto [days, second_of_day] = floor_divide(seconds, seconds_per_day);
    const civil_date date = date_of(days);
    std::string text(weekdays.substr(3 * static_cast<std::size_t>(floor_divide(days, 7).remainder), 3));
    text += ", ";
    append_padded(text, date.day, 2);
    text += ' ';
    text += months.substr(3 * static_cast<std::size_t>(date.month - 1), 3);
    text += ' ';
    append_padded(text, date.year, 4);
    text += ' ';
    append_clock(text, second_of_day);
    text += " GMT";
    return text;
}

}  // namespace mqb::base
