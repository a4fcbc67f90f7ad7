#include "writing/times.hpp"

#include "writing/misfit.hpp"

#include <mqb/sdk/text.hpp>

#include <arrow/util/value_parsing.h>

namespace mqb::parquet_format {

namespace {

constexpr std::int64_t day_seconds = 86400;

struct parsed_instant {
    int128 ticks = 0;
    bool has_offset = false;
};

// Arrow reads the whole seconds only, because it refuses surplus zeros in a fraction.
parsed_instant parse_instant(std::string_view text, int scale, const char* syntax_error) {
    constexpr std::size_t point = std::string_view("2026-01-31T10:00:00").size();
    std::string whole(text);
    std::string_view fraction;
    if (text.find('.') == point) {
        fraction = text.substr(point + 1);
        fraction = fraction.substr(0, fraction.find_first_not_of("0123456789"));
        if (fraction.empty()) throw misfit(syntax_error);
        whole.erase(point, fraction.size() + 1);
    }
    parsed_instant instant;
    std::int64_t seconds = 0;
    if (!arrow::internal::ParseTimestampISO8601(whole.data(), whole.size(), arrow::TimeUnit::SECOND, &seconds, &instant.has_offset))
        throw misfit(syntax_error);
    const auto places = static_cast<std::size_t>(scale);
    if (fraction.find_first_not_of('0', places) != fraction.npos) throw misfit("has too many decimal places");
    instant.ticks = seconds;
    for (std::size_t place = 0; place < places; ++place) {
        instant.ticks *= 10;
        if (place < fraction.size()) instant.ticks += fraction[place] - '0';
    }
    return instant;
}

// A current time in a unit that is off by 1000 falls into early 1970 or beyond the year 9999.
int128 ticks_of_number(const exact_number& number, int scale) {
    constexpr std::int64_t year_10000 = 253'402'300'800;
    const int128 ticks = number.scaled(max_precision, 0);
    int128 seconds = ticks < 0 ? -ticks : ticks;
    for (int place = 0; place < scale; ++place) seconds /= 10;
    if (seconds >= year_10000) throw misfit("is out of range as a count of the column's unit");
    if (ticks > 0 && seconds < 59 * day_seconds) throw misfit("would be in early 1970 as a count of the column's unit");
    if (ticks < 0 && seconds < 59 * day_seconds) throw misfit("would be in late 1969 as a count of the column's unit");
    return ticks;
}

// Such as 20260131100000, also with milliseconds or without seconds. A number of 12 digits is more likely milliseconds in 1976.
bool is_compact_time(const row_value& value) {
    const std::string_view text = value.text;
    const bool has_length = text.size() == 14 || text.size() == 17 || (text.size() == 12 && value.kind == sdk::json_kind::text);
    const bool has_century = text.starts_with("19") || text.starts_with("20") || text.starts_with("9999");
    if (!has_length || !has_century) return false;
    const std::string minute =
        sdk::join(text.substr(0, 4), "-", text.substr(4, 2), "-", text.substr(6, 2), "T", text.substr(8, 2), ":", text.substr(10, 2));
    std::int64_t seconds = 0;
    return arrow::internal::ParseTimestampISO8601(minute.data(), minute.size(), arrow::TimeUnit::SECOND, &seconds);
}

int128 ticks_of_text(std::string_view text, const column_type& type) {
    const parsed_instant instant = parse_instant(text, type.scale, "is not a time such as 2026-01-31T10:00:00Z");
    const bool is_local = type.kind == type_kind::local_timestamp;
    if (is_local && instant.has_offset) throw misfit("has a UTC offset, so it is a timestamp");
    if (!is_local && !instant.has_offset) throw misfit("has no UTC offset, so it is a local_timestamp");
    return instant.ticks;
}

}  // namespace

std::int32_t parse_date(std::string_view text) {
    constexpr const char* syntax_error = "is not a date such as 2026-01-31";
    if (text.size() != 10) throw misfit(syntax_error);
    return static_cast<std::int32_t>(parse_instant(text, 0, syntax_error).ticks / day_seconds);
}

std::int64_t parse_time(std::string_view text, int scale) {
    constexpr const char* syntax_error = "is not a time of day such as 10:00:00";
    const parsed_instant instant = parse_instant(std::string("1970-01-01T").append(text), scale, syntax_error);
    if (instant.has_offset) throw misfit(syntax_error);
    return static_cast<std::int64_t>(instant.ticks);
}

std::int64_t parse_timestamp(const row_value& value, const column_type& type) {
    if (is_compact_time(value)) throw misfit("looks like a time without the separators of 2026-01-31T10:00:00Z");
    const std::optional<exact_number> number = exact_number::parse(value.text);
    const int128 ticks = number ? ticks_of_number(*number, type.scale) : ticks_of_text(value.text, type);
    if (ticks < INT64_MIN || ticks > INT64_MAX) throw misfit("is out of range");
    return static_cast<std::int64_t>(ticks);
}

}  // namespace mqb::parquet_format
