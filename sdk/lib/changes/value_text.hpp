// Turns Debezium's numbers and byte strings into the text that SQL servers read.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace mqb::changes {

// `unscaled` is a big-endian two's complement. Throws rejected beyond the limits of PostgreSQL's numeric.
std::string decimal_text(std::string_view unscaled, std::int64_t scale);

// A tick is 10^-digits seconds, for 3, 6 or 9 digits. Dates and timestamps count from 1970.
std::string date_text(std::int32_t days);
std::string timestamp_text(std::int64_t ticks, int digits);
// Also for durations: it can be negative, and the hours have no limit.
std::string time_text(std::int64_t ticks, int digits);
// Rewrites an ISO 8601 date or timestamp whose year is outside 1 to 9999 as PostgreSQL writes it.
std::string with_sql_year(std::string_view iso_text);

// Zeros and ones, padded to `length`.
std::string bit_text(std::string_view little_endian, std::size_t length);

}  // namespace mqb::changes
