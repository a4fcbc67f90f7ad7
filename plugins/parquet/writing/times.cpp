#include "writing/times.hpp"

#include "writing/misfit.hpp"

#include <mqb/base/time_scanner.hpp>
#include <mqb/sdk/text.hpp>

namespace mqb::parquet_format {

namespace {

// Typed sources have infinities, the time 24:00:00 and years of any length. In other data they are probably mistakes.
bool has_full_range(const field& column) { return column.is_stated || column.origin != type_origin::declared; }

// 1 or -1 for an infinity, which is stored as DuckDB does: as the largest integer with that sign. Otherwise 0.
int sign_of_infinity(std::string_view text, const field& column) {
    if (!has_full_range(column)) return 0;
    if (text == "infinity") return 1;
    return text == "-infinity" ? -1 : 0;
}

// A leap second is refused because no count of ticks stands for it.
void require_exact_time(const base::scanned_time& time, const field& column, std::string_view expected) {
    if (!time) throw misfit(time.position == 0 ? std::string(expected) : sdk::join(expected, " (", time.fault(), ')'));
    if (time.is_leap_second) throw misfit(sdk::join(expected, " (it is a leap second)"));
    const bool has_usual_year = time.days >= base::days_of({0, 1, 1}) && time.days <= base::days_of({9999, 12, 31});
    if (!has_usual_year && !has_full_range(column)) throw misfit("is out of range");
    if (!time.is_exact_at(column.type.scale)) throw misfit("has too many decimal places");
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

int128 ticks_of_text(std::string_view text, const field& column) {
    const value_type& type = column.type;
    if (const int sign = sign_of_infinity(text, column); sign != 0) {
        if (type.scale == 9) throw misfit("is infinite");  // the largest integer is a time in 2262
        return int128{INT64_MAX} * sign;
    }
    const base::scanned_time time = base::scan_time(text);
    require_exact_time(time, column, "is not a time such as 2026-01-31T10:00:00Z");
    const bool is_local = type.kind == type_kind::local_timestamp;
    if (is_local && time.offset) throw misfit("has a UTC offset, so it is a timestamp");
    if (!is_local && !time.offset) throw misfit("has no UTC offset, so it is a local_timestamp");
    return int128{time.utc_seconds()} * base::power_of_ten(type.scale) + time.fraction_ticks(type.scale);
}

}  // namespace

std::int32_t parse_date(std::string_view text, const field& column) {
    if (const int sign = sign_of_infinity(text, column); sign != 0) return sign * INT32_MAX;
    constexpr const char* expected = "is not a date such as 2026-01-31";
    const base::scanned_time date = base::scan_time(text);
    if (date && (date.has_clock || date.offset)) throw misfit(expected);
    require_exact_time(date, column, expected);
    if (date.days < INT32_MIN || date.days > INT32_MAX) throw misfit("is out of range");
    return static_cast<std::int32_t>(date.days);
}

std::int64_t parse_time(std::string_view text, const field& column) {
    constexpr const char* expected = "is not a time of day such as 10:00:00";
    const std::string full_hour = text.size() == 2 ? sdk::join(text, ":00") : "";
    const base::scanned_time time = base::scan_time_of_day(full_hour.empty() ? text : full_hour);
    require_exact_time(time, column, expected);
    if (time.offset && (time.offset != 0 || column.type.form != types::encoding::utc)) throw misfit(expected);
    if (time.second_of_day == base::seconds_per_day && !has_full_range(column)) throw misfit(expected);
    return time.utc_ticks(column.type.scale).value();
}

std::int64_t parse_timestamp(const json::node& value, const field& column) {
    constexpr std::int64_t max_seconds_in_nanoseconds = INT64_MAX / 1'000'000'000;
    const int scale = column.type.scale;
    if (is_compact_time(value)) throw misfit("looks like a time without the separators of 2026-01-31T10:00:00Z");
    const bool is_dashed = value.text.size() > 4 && value.text[4] == '-' && base::is_digit(value.text[3]);
    const std::optional<exact_number> number = is_dashed ? std::nullopt : exact_number::parse(value.text);
    if (number && column.is_stated && column.origin != type_origin::declared) throw misfit("is a number without a unit such as `as ms`");
    const int128 ticks = number ? ticks_of_number(*number, scale) : ticks_of_text(value.text, column);
    if (ticks < INT64_MIN || ticks > INT64_MAX) throw misfit("is out of range");
    const std::int64_t limit = max_seconds_in_nanoseconds * base::power_of_ten(scale);
    if (ticks < -limit || ticks > limit) column.has_extreme_value->store(true, std::memory_order_relaxed);
    return static_cast<std::int64_t>(ticks);
}

}  // namespace mqb::parquet_format
