#include "temporal.hpp"

#include "events/json_text.hpp"
#include "text_scanner.hpp"

#include <chrono>

namespace mqb::sqlx::events::debezium {

namespace {

constexpr std::int64_t second_us = 1'000'000, minute_us = 60 * second_us, hour_us = 60 * minute_us, day_us = 24 * hour_us;

struct calendar_time {
    std::int64_t year = 0, month = 0, day = 0;  // 1 BC is the year 0
    std::int64_t epoch_days = 0, clock_us = 0;
};

struct interval_parts {
    std::int64_t years = 0, months = 0, days = 0, clock_us = 0;
};

bool add_product(std::int64_t& sum, std::int64_t count, std::int64_t unit) noexcept {
    std::int64_t product = 0;
    return !__builtin_mul_overflow(count, unit, &product) && !__builtin_add_overflow(sum, product, &sum);
}

// Reads what follows the hours, and returns microseconds.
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

// Empty for a date that is not in the calendar, such as MySQL's 0000-00-00.
std::optional<calendar_time> parse_calendar_time(std::string_view text) {
    text_scanner scanner(text);
    calendar_time time;
    time.year = scanner.number(7);
    scanner.expect("-");
    time.month = scanner.number(2);
    scanner.expect("-");
    time.day = scanner.number(2);
    if (scanner.skip(" ") && !scanner.is_at('B')) {
        time.clock_us = scan_clock(scanner, scanner.number(2));
        scanner.skip("+00");
        scanner.skip(" ");
    }
    if (scanner.skip("BC")) time.year = 1 - time.year;
    // The calendar repeats every 400 years, and <chrono> ends at the year 32767.
    constexpr std::int64_t cycle_years = 400, cycle_days = 146'097;
    const auto date =
        std::chrono::year(static_cast<int>(time.year % cycle_years)) / static_cast<int>(time.month) / static_cast<int>(time.day);
    if (!scanner.is_complete() || !date.ok()) return {};
    time.epoch_days = std::chrono::sys_days(date).time_since_epoch().count() + time.year / cycle_years * cycle_days;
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

void append_padded(std::string& to, std::int64_t number, std::size_t width) {
    const std::size_t start = to.size();
    append(to, number);
    if (to.size() - start < width) to.insert(start, width - (to.size() - start), '0');
}

void append_fraction(std::string& to, std::int64_t time_us, int min_digits) {
    to += '.';
    append_padded(to, time_us % second_us, 6);
    for (int digits = 6; digits > std::max(min_digits, 0) && to.back() == '0'; --digits) to.pop_back();
    if (to.back() == '.') to.pop_back();
}

void append_clock(std::string& to, std::int64_t time_us, int min_digits) {
    append_padded(to, time_us / hour_us, 2);
    to += ':';
    append_padded(to, time_us / minute_us % 60, 2);
    to += ':';
    append_padded(to, time_us / second_us % 60, 2);
    append_fraction(to, time_us, min_digits);
}

bool is_infinite(std::string_view text) noexcept { return text == "infinity" || text == "-infinity"; }

}  // namespace

fidelity append_date(std::string& to, std::string_view text) {
    if (is_infinite(text)) {
        to += text.starts_with('-') ? "-2147472691" : "2146033979";
        return fidelity::equivalent;
    }
    const std::optional<calendar_time> time = parse_calendar_time(text);
    if (!time) return fidelity::impossible;
    append(to, time->epoch_days);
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
    const std::optional<calendar_time> time = parse_calendar_time(text);
    if (!time) return fidelity::impossible;
    const std::int64_t unit_us = scale == 3 ? 1000 : 1;
    std::int64_t ticks = time->clock_us / unit_us;
    const bool fits = add_product(ticks, time->epoch_days, day_us / unit_us);
    append(to, fits ? ticks : INT64_MAX);
    return fits ? fidelity::exact : fidelity::approximate;
}

fidelity append_zoned_time(std::string& to, std::string_view text) {
    text_scanner scanner(text);
    const std::int64_t local_us = scan_clock(scanner, scanner.number(2));
    const int sign = scanner.sign();
    std::int64_t offset_us = scanner.number(2) * hour_us;
    if (scanner.skip(":")) offset_us += scanner.number(2) * minute_us;
    if (scanner.skip(":")) offset_us += scanner.number(2) * second_us;
    if (!scanner.is_complete()) return fidelity::impossible;
    const std::int64_t utc_us = ((local_us - sign * offset_us) % day_us + day_us) % day_us;
    to += '"';
    append_clock(to, utc_us, 0);
    to += "Z\"";
    return utc_us == local_us ? fidelity::exact : fidelity::equivalent;
}

fidelity append_zoned_timestamp(std::string& to, std::string_view text, int scale) {
    if (is_infinite(text)) {
        append_json_string(to, text);
        return fidelity::exact;
    }
    const std::optional<calendar_time> time = parse_calendar_time(text);
    if (!time) return fidelity::impossible;
    to += '"';
    if (time->year < 0) to += '-';
    if (time->year > 9999) to += '+';
    append_padded(to, std::abs(time->year), 4);
    to += '-';
    append_padded(to, time->month, 2);
    to += '-';
    append_padded(to, time->day, 2);
    to += 'T';
    append_clock(to, time->clock_us, scale);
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
    append_fraction(to, std::abs(seconds_us), 0);
    to += "S\"";
    return fidelity::exact;
}

}  // namespace mqb::sqlx::events::debezium
