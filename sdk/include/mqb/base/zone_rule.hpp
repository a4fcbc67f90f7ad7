// The yearly rule at the end of a time zone file, such as "CET-1CEST,M3.5.0,M10.5.0/3" (RFC 9636, section 3.3).
#pragma once

#include <mqb/base/calendar.hpp>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::base {

// A span of time with one offset. Times are seconds since 1970.
struct zone_period {
    static constexpr std::int64_t unbounded = std::int64_t{1} << 59;

    std::int64_t begin = -unbounded;
    std::int64_t end = unbounded;
    int offset = 0;                 // seconds east of UTC
    std::string_view abbreviation;  // lives as long as the zone
};

namespace detail {

struct zone_type {
    int offset = 0;
    std::string abbreviation;
};

struct yearly_change {
    enum class form : std::uint8_t { weekday_of_month, day_without_leap_day, day_from_zero };

    form kind = form::day_from_zero;
    int month = 1;
    int week = 1;  // 5 is the last
    int day = 0;   // of the week, from Sunday, or of the year
    int second = 7200;

    std::int64_t local_time(std::int64_t year) const noexcept { return days(year) * seconds_per_day + second; }

    std::int64_t days(std::int64_t year) const noexcept {
        const std::int64_t first = days_of({year, month, 1});
        if (kind == form::day_from_zero) return first + day;
        if (kind == form::day_without_leap_day) return first + day - (day >= 60 && is_leap_year(year) ? 0 : 1);
        constexpr int weekday_of_1970 = 4;
        const int distance = static_cast<int>(floor_divide(day - first - weekday_of_1970, 7).remainder) + 7 * (week - 1);
        return first + (is_in_calendar({year, month, distance + 1}) ? distance : distance - 7);
    }
};

struct zone_rule {
    zone_type standard;
    std::optional<zone_type> daylight;
    yearly_change start;
    yearly_change end;

    // A change can lie a week outside of its year, so two years on each side surround every time.
    zone_period period_at(std::int64_t time) const noexcept {
        zone_period period{.offset = standard.offset, .abbreviation = standard.abbreviation};
        if (!daylight) return period;
        const auto consider = [&](std::int64_t change, const zone_type& type) {
            if (change > time)
                period.end = std::min(period.end, change);
            else if (change >= period.begin)
                period = {change, period.end, type.offset, type.abbreviation};
        };
        const std::int64_t own_year = date_of(floor_divide(time, seconds_per_day).quotient).year;
        for (std::int64_t year = own_year - 2; year <= own_year + 2; ++year) {
            consider(start.local_time(year) - standard.offset, *daylight);
            consider(end.local_time(year) - daylight->offset, standard);
        }
        return period;
    }
};

class zone_rule_parser {
public:
    explicit zone_rule_parser(std::string_view text) noexcept : rest_(text) {}

    std::optional<zone_rule> parse() {
        zone_rule rule;
        rule.standard.abbreviation = name();
        rule.standard.offset = -duration(24);
        if (!rest_.empty()) {
            zone_type& daylight = rule.daylight.emplace();
            daylight.abbreviation = name();
            daylight.offset = rest_.starts_with(',') ? rule.standard.offset + 3600 : -duration(24);
            rule.start = change();
            rule.end = change();
        }
        if (!is_valid_ || !rest_.empty()) return std::nullopt;
        return rule;
    }

private:
    bool accept(char character) noexcept {
        if (!rest_.starts_with(character)) return false;
        rest_.remove_prefix(1);
        return true;
    }

    void expect(char character) noexcept { is_valid_ = accept(character) && is_valid_; }

    std::string_view take(std::size_t size) noexcept {
        const std::string_view part = rest_.substr(0, size);
        rest_.remove_prefix(part.size());
        if (part.empty()) is_valid_ = false;
        return part;
    }

    std::string_view name() noexcept {
        if (!accept('<')) return take(rest_.find_first_of("0123456789+-,"));
        const std::string_view quoted = take(rest_.find('>'));
        expect('>');
        return quoted;
    }

    int number(int minimum, int maximum) noexcept {
        int value = 0;
        for (const char digit : take(std::min<std::size_t>(rest_.find_first_not_of("0123456789"), 3))) value = 10 * value + digit - '0';
        if (value < minimum || value > maximum) is_valid_ = false;
        return value;
    }

    int duration(int max_hours) noexcept {
        const bool is_negative = !accept('+') && accept('-');
        int seconds = 3600 * number(0, max_hours);
        if (accept(':')) seconds += 60 * number(0, 59);
        if (accept(':')) seconds += number(0, 59);
        return is_negative ? -seconds : seconds;
    }

    yearly_change change() noexcept {
        yearly_change result;
        expect(',');
        if (accept('M')) {
            result.kind = yearly_change::form::weekday_of_month;
            result.month = number(1, 12);
            expect('.');
            result.week = number(1, 5);
            expect('.');
            result.day = number(0, 6);
        } else if (accept('J')) {
            result.kind = yearly_change::form::day_without_leap_day;
            result.day = number(1, 365);
        } else {
            result.day = number(0, 365);
        }
        if (accept('/')) result.second = duration(167);
        return result;
    }

    std::string_view rest_;
    bool is_valid_ = true;
};

}  // namespace detail

}  // namespace mqb::base
