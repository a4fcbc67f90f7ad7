// Writes Parquet's numbers and times as JSON values, without rounding.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace mqb::parquet_format::reading {

inline constexpr std::int64_t seconds_per_day = 86'400;
inline constexpr std::int64_t nanos_per_second = 1'000'000'000;

struct time_scale {
    std::int64_t ticks_per_second = nanos_per_second;
    bool is_utc = false;
};

void append_signed(std::string& json, std::int64_t value);
void append_unsigned(std::string& json, std::uint64_t value);
// The shortest number that reads back as the value, with a fraction or an exponent. NaN and the infinities become strings.
void append_real(std::string& json, float value);
void append_real(std::string& json, double value);
// `unscaled` is an integer in decimal digits.
void append_decimal(std::string& json, std::string_view unscaled, std::size_t scale);

void append_date(std::string& json, std::int32_t days);
// The ticks are those of one day at most.
void append_time(std::string& json, std::int64_t ticks, time_scale scale);
// The time is `days` and `ticks` after 1970 began.
void append_timestamp(std::string& json, std::int64_t days, std::int64_t ticks, time_scale scale);

}  // namespace mqb::parquet_format::reading
