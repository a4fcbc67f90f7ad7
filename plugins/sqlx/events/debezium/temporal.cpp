#include "temporal.hpp"

#include "events/json_text.hpp"
#include "sql/literals.hpp"
#include "text_scanner.hpp"

#include <mqb/base/time_printer.hpp>

namespace mqb::sqlx::events::debezium {

namespace {

constexpr std::int64_t second_us = 1'000'000, minute_us = 60 * second_us, hour_us = 60 * minute_us, day_us = 24 * hour_us;

struct interval_parts {
    std::int64_t years = 0, months = 0, days = 0, clock_us = 0;
};

bool add_product(std::int64_t& sum, std::int64_t count, std::int64_t unit) noexcept {
    std::int64_t product = 0;
    return !__builtin_mul_overflow(count, unit, &product) && !__builtin_add_overflow(sum, product, &sum);
}

// Reads what follows the hours of a duration, which can be negative or exceed a day. Returns microseconds.
std::int64_t scan_clock(text_scanner& scanner, std::int64_t hours) {
    scanner.expect(":");
    std::int64_t total = scanner.number(2) * minute_us;
    scanner.expect(":");
    total += scanner.number(2) * second_us;
    if (scanner.skip(".")) {
        std::int64_t unit = second_us;
        for (const char digit : scanner.digits()) {
            unit /= 10;
            total += (digit - '0') * unit;
        }
    }
    const bool fits = add_product(total, hours, hour_us);
    scanner.require(fits);
    return fits ? total : 0;
}

// Empty for a date that is not in the calendar, such as MySQL's 0000-00-00, and for digits that could be a number.
std::optional<base::scanned_time> parse_calendar_time(std::string_view text) {
    const base::scanned_time time = scan_sql_time(text);
    if (!time || time.is_compact) return {};
    return time;
}

// PostgreSQL's default style: `1 year 2 mons -3 days +04:05:06.7`.
std::optional<interval_parts> parse_interval(std::string_view text) {
    text_scanner scanner(text);
    interval_parts parts;
    do {
        const int sign = scanner.sign();
        const std::int64_t count = scanner.number(10);
        if (scanner.skip(" year"))
            parts.years = sign * count;
        else if (scanner.skip(" mon"))
            parts.months = sign * count;
        else if (scanner.skip(" day"))
            parts.days = sign * count;
        else
            parts.clock_us = sign * scan_clock(scanner, count);
        scanner.skip("s");
    } while (scanner.skip(" "));
    if (!scanner.is_complete()) return {};
    return parts;
}

bool is_infinite(std::string_view text) noexcept { return text == "infinity" || text == "-infinity"; }

}  // namespace

fidelity append_date(std::string& to, std::string_view text) {
    if (is_infinite(text)) {
        to += text.starts_with('-') ? "-2147472691" : "2146033979";
        return fidelity::equivalent;
    }
    const std::optional<base::scanned_time> time = parse_calendar_time(text);
    if (!time) return fidelity::impossible;
    append(to, time->days);
    return fidelity::exact;
}

fidelity append_time(std::string& to, std::string_view text, int scale) {
    text_scanner scanner(text);
    const int sign = scanner.sign();
    const std::int64_t time_us = sign * scan_clock(scanner, scanner.number(3));
    const bool is_time_of_day = time_us >= 0 && time_us <= day_us;
    if (!scanner.is_complete() || (scale == 3 && !is_time_of_day)) return fidelity::impossible;
    append(to, scale == 3 ? time_us / 1000 : time_us);
    return fidelity::exact;
}

fidelity append_timestamp(std::string& to, std::string_view text, int scale) {
    if (is_infinite(text)) {
        if (scale == 3)
            to += text.starts_with('-') ? "-9223372036832400000" : "9223372036825200000";
        else
            append(to, text.starts_with('-') ? INT64_MIN : INT64_MAX);
        return fidelity::equivalent;
    }
    const std::optional<base::scanned_time> time = parse_calendar_time(text);
    if (!time) return fidelity::impossible;
    const std::optional<std::int64_t> ticks = time->utc_ticks(scale == 3 ? 3 : 6);
    append(to, ticks.value_or(INT64_MAX));
    return ticks ? fidelity::exact : fidelity::approximate;
}

fidelity append_zoned_time(std::string& to, std::string_view text) {
    const base::scanned_time time = base::scan_time_of_day(text);
    if (!time || !time.offset) return fidelity::impossible;
    const std::int64_t utc_second = base::floor_divide(time.utc_seconds(), base::seconds_per_day).remainder;
    to += '"';
    base::append_clock(to, utc_second);
    base::append_fraction(to, time.fraction_ticks(6), 6);
    to += "Z\"";
    return utc_second == time.second_of_day ? fidelity::exact : fidelity::equivalent;
}

fidelity append_zoned_timestamp(std::string& to, std::string_view text, int scale) {
    if (is_infinite(text)) {
        append_json_string(to, text);
        return fidelity::exact;
    }
    const std::optional<base::scanned_time> time = parse_calendar_time(text);
    if (!time) return fidelity::impossible;
    to += '"';
    if (time->utc_seconds() >= base::days_of({10'000, 1, 1}) * base::seconds_per_day) to += '+';
    base::append_date_time(to, time->utc_seconds());
    base::append_fraction(to, time->fraction_ticks(6), 6, scale);
    to += "Z\"";
    return fidelity::exact;
}

fidelity append_duration(std::string& to, std::string_view text) {
    constexpr std::int64_t month_us = day_us * 1461 / 48;  // the average of four years
    const std::optional<interval_parts> parts = parse_interval(text);
    if (!parts) return fidelity::impossible;
    const std::int64_t months = 12 * parts->years + parts->months;
    std::int64_t total_us = parts->clock_us;
    if (!add_product(total_us, parts->days, day_us) || !add_product(total_us, months, month_us)) return fidelity::impossible;
    append(to, total_us);
    if (months != 0) return fidelity::approximate;
    return parts->days == 0 ? fidelity::exact : fidelity::equivalent;
}

fidelity append_interval(std::string& to, std::string_view text) {
    const std::optional<interval_parts> parts = parse_interval(text);
    if (!parts) return fidelity::impossible;
    const std::int64_t seconds_us = parts->clock_us % minute_us;
    append(to, "\"P", parts->years, 'Y', parts->months, 'M', parts->days, "DT");
    append(to, parts->clock_us / hour_us, 'H', parts->clock_us / minute_us % 60, 'M');
    append(to, seconds_us < 0 ? "-" : "", std::abs(seconds_us) / second_us);
    base::append_fraction(to, std::abs(seconds_us) % second_us, 6);
    to += "S\"";
    return fidelity::exact;
}

}  // namespace mqb::sqlx::events::debezium
