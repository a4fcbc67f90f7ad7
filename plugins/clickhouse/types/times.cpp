#include "times.hpp"

#include "numbers.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/base/time_printer.hpp>
#include <mqb/base/time_scanner.hpp>
#include <mqb/base/time_zone.hpp>
#include <mqb/sdk/broker/values.hpp>

#include <optional>

namespace mqb::clickhouse {

namespace {

struct written_time {
    std::int64_t seconds = 0;   // since 1970, on the clock that the time was written in
    std::int64_t ticks = 0;     // the fraction of a second, in the column's unit
    std::optional<int> offset;  // seconds east of UTC
};

using base::seconds_per_day;

constexpr std::int64_t start_of(int year) { return base::days_of({year, 1, 1}) * seconds_per_day; }

constexpr std::string_view no_time = "is not a date or time such as 2026-01-31 or 2026-01-31T10:00:00Z";

// A leap second is refused because no column can hold it.
written_time time_of_text(std::string_view text, int scale, excess_digits policy) {
    const base::scanned_time time = base::scan_time(text);
    if (!time) throw misfit(std::string(no_time) + base::time_fault_note(text));
    if (time.is_leap_second) throw misfit(std::string(no_time) + " (it is a leap second)");
    if (!time.is_exact_at(scale)) lose_precision(policy);
    if (time.local_seconds() < start_of(0) || time.local_seconds() >= start_of(10'000)) throw misfit("is out of range");
    return {time.local_seconds(), time.fraction_ticks(scale), time.offset};
}

// An integer counts the column's ticks, and a number with a point counts seconds.
written_time time_of_number(const column_type& type, std::string_view text, excess_digits policy) {
    base::decimal_digits number = exact_number(text);
    if (type.scale > 0 && text.find('.') == text.npos && !number.is_zero()) {
        const bool looks_like_coarser_unit = number.whole_digits() <= std::max(10, type.scale + 7);
        if (looks_like_coarser_unit)
            throw misfit("would be a time near 1970, because an integer counts the column's unit; write the time as a string");
        number.exponent -= type.scale;
    }
    if (number.whole_digits() > 11) throw misfit("is out of range");
    if (number.exponent < -type.scale) lose_precision(policy);
    std::int64_t seconds = 0;
    for (int power = 10; power >= 0; --power) seconds = seconds * 10 + (number.digit_at(power) - '0');
    int ticks = 0;
    for (int power = -1; power >= -type.scale; --power) ticks = ticks * 10 + (number.digit_at(power) - '0');
    if (!number.is_negative) return {seconds, ticks, 0};
    if (ticks == 0) return {-seconds, 0, 0};
    return {-seconds - 1, base::power_of_ten(type.scale) - ticks, 0};
}

std::int64_t offset_in_zone(std::int64_t local_seconds, const std::string& zone) {
    if (zone == "UTC" || zone == "Etc/UTC") return 0;
    const base::time_zone* const rules = base::find_time_zone(zone);
    if (rules == nullptr) throw misfit("has no offset, and this host lacks the time zone " + zone + " (install tzdata)");
    const base::local_offset local = rules->offset_of_local(local_seconds);
    if (local.is_skipped) throw misfit("does not exist in the time zone " + zone);
    return local.offset;
}

// Whether a valid time begins with YYYY-MM-DDThh:mm:ss as it would be printed. Copying it is faster.
bool begins_as_printed(std::string_view text) {
    return text.size() >= 19 && text[4] == '-' && text[10] == 'T' && text[13] == ':' && text[16] == ':' && base::is_digit(text[18]) &&
           text.substr(11, 2) != "24";
}

bool is_in_wide_range(std::int64_t seconds) { return seconds >= start_of(1900) && seconds < start_of(2300); }

void append_day_of(std::string& json, const column_type& type, std::int64_t seconds) {
    const bool fits = type.size == 16 ? seconds >= 0 && seconds / seconds_per_day <= UINT16_MAX : is_in_wide_range(seconds);
    if (!fits) throw misfit("is out of range");
    json += '"';
    base::append_date(json, base::date_of(base::floor_divide(seconds, seconds_per_day).quotient));
    json += '"';
}

}  // namespace

void append_date(std::string& json, const column_type& type, std::string_view text, excess_digits policy) {
    if (base::is_json_number(text)) throw misfit(std::string(no_time));  // "2026" could be a year or a count of days
    const std::int64_t seconds = time_of_text(text, 0, policy).seconds;
    if (seconds % seconds_per_day != 0) lose_precision(policy);
    append_day_of(json, type, seconds);
}

void append_day_number(std::string& json, const column_type& type, std::string_view text) {
    const auto days = sdk::broker::number_in<std::int32_t>(text);
    if (!days || !is_in_wide_range(days.value() * seconds_per_day))
        throw misfit("is not a number of days since 1970 within the type's range");
    append_day_of(json, type, days.value() * seconds_per_day);
}

void append_timestamp(std::string& json, const column_type& type, std::string_view text, excess_digits policy) {
    const bool is_number = base::is_json_number(text);
    const written_time time = is_number ? time_of_number(type, text, policy) : time_of_text(text, type.scale, policy);
    const std::int64_t utc = time.seconds - (time.offset ? time.offset.value() : offset_in_zone(time.seconds, type.zone));
    const std::int64_t max_seconds = (INT64_MAX - time.ticks) / base::power_of_ten(type.scale);
    // A local time stays local, so that the server's rules for the zone apply.
    const std::int64_t sent = time.offset ? utc : time.seconds;
    const auto fits = [&](std::int64_t seconds) {
        return type.size == 32 ? seconds >= 0 && seconds <= UINT32_MAX : is_in_wide_range(seconds) && seconds <= max_seconds;
    };
    if (!fits(utc) || !fits(sent)) throw misfit("is out of range");

    json += '"';
    if (sent == time.seconds && begins_as_printed(text))
        json += text.substr(0, 19);
    else
        base::append_date_time(json, sent);
    base::append_fraction(json, time.ticks, type.scale, type.scale);
    json += time.offset ? "Z\"" : "\"";
}

}  // namespace mqb::clickhouse
