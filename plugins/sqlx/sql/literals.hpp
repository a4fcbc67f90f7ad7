// Reads the numbers, times and bit strings of messages without rounding them.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::sqlx {

// The value 0.DIGITS × 10^exponent. The digits neither begin nor end with 0, so zero has none.
struct decimal_number {
    std::string digits;
    std::int64_t exponent = 0;
    bool is_negative = false;

    static std::optional<decimal_number> parse(std::string_view text);
    std::int64_t scale() const noexcept { return std::ssize(digits) - exponent; }
    // Nothing: it has a fraction, or more digits than any integer column.
    std::optional<std::string> integer_text() const;
    // Whether the nearest floating-point number of 32 or 64 bits has the same digits.
    bool survives_as_real(std::int64_t bits) const;
    bool operator==(const decimal_number&) const = default;
};

// An ISO 8601 date with an optional time. It borrows from the text.
struct date_time {
    std::chrono::sys_days day;
    std::chrono::seconds time{};
    std::string_view fraction = {};
    std::optional<std::chrono::seconds> offset = {};

    static std::optional<date_time> parse(std::string_view text);
    // As SQL writes it, without an offset.
    std::string utc_text() const;
};

// The significant digits after the seconds of a time, timestamp or interval.
std::int64_t fraction_digits(std::string_view text) noexcept;
// Whether the order of day and month is beyond doubt.
bool begins_with_year(std::string_view text) noexcept;
// MySQL allows 0 as the year, month or day.
bool is_zero_date(std::string_view text) noexcept;
// Rewrites a date such as 03.04.2026 as ISO 8601, and keeps what follows it. `order` is "dmy", "mdy" or "ymd".
std::optional<std::string> reordered_date(std::string_view text, std::string_view order);

// In lower case, without leading spaces and signs.
std::string unsigned_word(std::string_view text);

bool is_bit_string(std::string_view text) noexcept;
// The big-endian number in up to eight bytes.
std::optional<std::uint64_t> bits_in_base64(std::string_view text);
// In characters.
std::int64_t text_length(std::string_view utf8) noexcept;

}  // namespace mqb::sqlx
