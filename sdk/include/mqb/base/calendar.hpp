// The proleptic Gregorian calendar, for years of up to 12 digits. The year 0 is 1 BC, and days count from 1970-01-01.
#pragma once

#include <cstdint>

namespace mqb::base {

inline constexpr std::int64_t seconds_per_day = 86'400;

// For an exponent from 0 to 18.
constexpr std::int64_t power_of_ten(int exponent) noexcept {
    std::int64_t power = 1;
    for (; exponent > 0; --exponent) power *= 10;
    return power;
}

struct floor_division {
    std::int64_t quotient;
    std::int64_t remainder;  // not negative
};

// Rounds down, as times before 1970 need. The divisor is positive.
constexpr floor_division floor_divide(std::int64_t value, std::int64_t divisor) noexcept {
    const std::int64_t remainder = value % divisor;
    if (remainder < 0) return {value / divisor - 1, remainder + divisor};
    return {value / divisor, remainder};
}

struct civil_date {
    std::int64_t year = 1970;
    int month = 1;
    int day = 1;

    bool operator==(const civil_date&) const = default;
};

constexpr bool is_leap_year(std::int64_t year) noexcept { return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0); }

constexpr bool is_in_calendar(const civil_date& date) noexcept {
    if (date.month < 1 || date.month > 12 || date.day < 1) return false;
    if (date.month == 2) return date.day <= 28 || (date.day == 29 && is_leap_year(date.year));
    const bool is_short = date.month == 4 || date.month == 6 || date.month == 9 || date.month == 11;
    return date.day <= (is_short ? 30 : 31);
}

namespace detail {

// Both conversions use cycles of 400 years, and years that begin in March, so that a leap day is the last of its year.
inline constexpr std::int64_t days_per_cycle = 146'097;
inline constexpr std::int64_t days_from_march_0000_to_1970 = 719'468;

constexpr unsigned days_before_year(unsigned year_of_cycle) noexcept {
    return 365 * year_of_cycle + year_of_cycle / 4 - year_of_cycle / 100;
}
constexpr unsigned days_before_month(unsigned months_since_march) noexcept { return (153 * months_since_march + 2) / 5; }

}  // namespace detail

// The date is in the calendar.
constexpr std::int64_t days_of(const civil_date& date) noexcept {
    const bool is_before_march = date.month < 3;
    const auto [cycle, year_of_cycle] = floor_divide(date.year - (is_before_march ? 1 : 0), 400);
    const auto months_since_march = static_cast<unsigned>(date.month + (is_before_march ? 9 : -3));
    const unsigned first_of_month =
        detail::days_before_year(static_cast<unsigned>(year_of_cycle)) + detail::days_before_month(months_since_march);
    return cycle * detail::days_per_cycle + first_of_month + date.day - 1 - detail::days_from_march_0000_to_1970;
}

constexpr civil_date date_of(std::int64_t days) noexcept {
    const auto [cycle, remainder] = floor_divide(days + detail::days_from_march_0000_to_1970, detail::days_per_cycle);
    const auto day_of_cycle = static_cast<unsigned>(remainder);
    const unsigned leap_days = day_of_cycle / 1460 - day_of_cycle / 36'524 + day_of_cycle / 146'096;
    const unsigned year_of_cycle = (day_of_cycle - leap_days) / 365;
    const unsigned day_of_year = day_of_cycle - detail::days_before_year(year_of_cycle);
    const unsigned months_since_march = (5 * day_of_year + 2) / 153;
    const bool is_before_march = months_since_march >= 10;
    return {cycle * 400 + year_of_cycle + (is_before_march ? 1 : 0), static_cast<int>(months_since_march) + (is_before_march ? -9 : 3),
            static_cast<int>(day_of_year - detail::days_before_month(months_since_march)) + 1};
}

}  // namespace mqb::base
