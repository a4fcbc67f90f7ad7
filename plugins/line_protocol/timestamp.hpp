// Reads and writes timestamps, which InfluxDB holds as nanoseconds since 1970 in 64 bits.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::line_protocol {

// The value of a numeric unit is its length in nanoseconds.
enum class time_unit { rfc3339 = 0, ns = 1, us = 1'000, ms = 1'000'000, s = 1'000'000'000 };

// The number may have a fraction. Both return nothing for a malformed time, or one outside the years 1677 to 2262.
std::optional<std::int64_t> nanoseconds_of_number(std::string_view number, time_unit unit);
std::optional<std::int64_t> nanoseconds_of_rfc3339(std::string_view text);

// Appends an integer or a JSON string. Returns false if the time had to be rounded down.
bool append_time(std::string& output, std::int64_t nanoseconds, time_unit unit);

}  // namespace mqb::line_protocol
