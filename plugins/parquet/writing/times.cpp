#include "writing/times.hpp"

#include "writing/misfit.hpp"

#include <mqb/base/time_scanner.hpp>
#include <mqb/sdk/text.hpp>

namespace mqb::parquet_format {

namespace {

// A leap second is refused because no count of ticks stands for it.
void require_exact_time(const base::scanned_time& time, int scale, std::string_view expected) {
    if (!time) throw misfit(time.position == 0 ? std::string(expected) : sdk::join(expected, " (", time.fault(), ')'));
    if (time.is_leap_second) throw misfit(sdk::join(expected, " (it is a leap second)"));
    if (time.days < base::days_of({0, 1, 1}) || time.days > base::days_of({9999, 12, 31})) throw misfit("is out of range");
    if (!time.is_exact_at(scale)) throw misfit("has too many decimal places");
}

// A current time in a unit that is off by 1000 falls into early 1970 or beyond the year 9999.
int128 ticks_of_number(const exact_number& number, int scale) {
    constexpr std::int64_t year_10000 = 253'402'300'800;
    const int128 ticks = number.scaled(max_precision, 0);
    int128 seconds = ticks < 0 ? -ticks : ticks;
    for (int place = 0; place < scale; ++place) seconds /= 10;
    if (seconds >= year_10000) throw misfit("is out of range as a count of the column's unit");
    if (ticks > 0 && seconds < 59 * base::seconds_per_day) throw misfit("would be in early 1970 as a count of the column's unit");
    if (ticks < 0 && seconds < 59 * base::seconds_per_day) throw misfit("would be in late 1969 as a count of the column's unit");
    return ticks;
}

// Such as 20260131100000, also with milliseconds or without seconds. A number of 12 digits is more likely milliseconds in 1976.
bool is_compact_time(const json::node& value) {
    const std::string_view text = value.text;
    const bool has_length = text.size() == 14 || text.size() == 17 || (text.size() == 12 && value.kind == sdk::json_kind::text);
    const bool has_century = text.starts_with("19") || text.starts_with("20") || text.starts_with("9999");
    if (!has_length || !has_century) return false;
    const base::scanned_time minute = base::scan_time(sdk::join(text.substr(0, 8), 'T', text.substr(8, 4)));
    return minute && minute.is_compact && base::is_digit(text[10]) && minute.second_of_day < base::seconds_per_day;
}

int128 ticks_of_text(std::string_view text, const column_type& type) {
    const base::scanned_time time = base::scan_time(text);
    require_exact_time(time, type.scale, "is not a time such as 2026-01-31T10:00:00Z");
    const bool is_local = type.kind == type_kind::local_timestamp;
    if (is_local && time.offset) throw misfit("has a UTC offset, so it is a timestamp");
    if (!is_local && !time.offset) throw misfit("has no UTC offset, so it is a local_timestamp");
    return int128{time.utc_seconds()} * base::power_of_ten(type.scale) + time.fraction_ticks(type.scale);
}

}  // namespace

std::int32_t parse_date(std::string_view text) {
    constexpr const char* expected = "is not a date such as 2026-01-31";
    const base::scanned_time date = base::scan_time(text);
    if (date && (date.has_clock || date.offset)) throw misfit(expected);
    require_exact_time(date, 0, expected);
    return static_cast<std::int32_t>(date.days);
}

std::int64_t parse_time(std::string_view text, int scale) {
    constexpr const char* expected = "is not a time of day such as 10:00:00";
    const std::string full_hour = text.size() == 2 ? sdk::join(text, ":00") : "";
    const base::scanned_time time = base::scan_time_of_day(full_hour.empty() ? text : full_hour);
    require_exact_time(time, scale, expected);
    if (time.offset || time.second_of_day == base::seconds_per_day) throw misfit(expected);
    return time.utc_ticks(scale).value();
}

std::int64_t parse_timestamp(const json::node& value, const column_type& type) {
    if (is_compact_time(value)) throw misfit("looks like a time without the separators of 2026-01-31T10:00:00Z");
    const bool is_dashed = value.text.size() > 4 && value.text[4] == '-' && base::is_digit(value.text[3]);
    const std::optional<exact_number> number = is_dashed ? std::nullopt : exact_number::parse(value.text);
    const int128 ticks = number ? ticks_of_number(*number, type.scale) : ticks_of_text(value.text, type);
    if (ticks < INT64_MIN || ticks > INT64_MAX) throw misfit("is out of range");
    return static_cast<std::int64_t>(ticks);
}

}  // namespace mqb::parquet_format
