// Reads the numbers, times and bit strings of messages without rounding them.
#pragma once

#include <mqb/base/decimal.hpp>
#include <mqb/base/time_scanner.hpp>

namespace mqb::sqlx {

// A number with optional blanks around it. The result borrows from the text.
std::optional<base::decimal_digits> parse_decimal(std::string_view text);
// For an integer that fits a column.
std::string integer_text(const base::decimal_digits& number);
// Whether the nearest floating-point number of 32 or 64 bits has the same digits.
bool survives_as_real(const base::decimal_digits& number, std::int64_t bits);

// As base::scan_time, but the seconds may end in a point without digits.
base::scanned_time scan_sql_time(std::string_view text);
// An ISO 8601 date with an optional time. Years that are BC or after 9999, and an offset without a time, are left to the server.
std::optional<base::scanned_time> parse_time(std::string_view text);
// As SQL writes it, without an offset.
std::string utc_text(const base::scanned_time& time);
// What is wrong and where, if an ISO 8601 date has a day that its month lacks. Otherwise empty.
std::string calendar_fault(std::string_view text);

// The significant digits after the seconds of a time, timestamp or interval.
std::int64_t fraction_digits(std::string_view text) noexcept;
// Whether the order of day and month is beyond doubt.
bool begins_with_year(std::string_view text) noexcept;
// MySQL allows 0 as the year, month or day.
bool is_zero_date(std::string_view text) noexcept;

struct reordered_date {
    std::string text;        // empty if the original is not such a date
    std::string fault = {};  // as for calendar_fault
};
// Rewrites a date such as 03.04.2026 as ISO 8601, and keeps what follows it. `order` is "dmy", "mdy" or "ymd".
reordered_date reorder_date(std::string_view text, std::string_view order);

// In lower case, without leading spaces and signs.
std::string unsigned_word(std::string_view text);

bool is_bit_string(std::string_view text) noexcept;
// The big-endian number in up to eight bytes.
std::optional<std::uint64_t> bits_in_base64(std::string_view text);
// In characters.
std::int64_t text_length(std::string_view utf8) noexcept;

}  // namespace mqb::sqlx
