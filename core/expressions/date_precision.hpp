// Dates and durations with nanosecond resolution. Functions without state; any thread.
#pragma once

#include "core/expressions/dates.hpp"

namespace mqb::core::expressions {

// 64 bits would cover only the years 1678 to 2262.
__extension__ typedef __int128 nanosecond_count;
constexpr std::int64_t ns_per_millisecond = 1'000'000;
constexpr std::int64_t ns_per_second = 1'000'000'000;

[[nodiscard]] nanosecond_count since_epoch(const value::moment& date) noexcept;
// None: outside the years 0 to 9999.
[[nodiscard]] std::optional<value::moment> precise_date(nanosecond_count time, zone z) noexcept;
[[nodiscard]] int nanosecond_of_second(const value::moment& date) noexcept;

// Rounds towards the past. `length` is positive.
[[nodiscard]] nanosecond_count whole_units(nanosecond_count time, nanosecond_count length) noexcept;
[[nodiscard]] decimal decimal_of_count(nanosecond_count count) noexcept;
// None: the product has a fraction or exceeds 10^24.
[[nodiscard]] std::optional<nanosecond_count> exact_nanoseconds(const decimal& count, std::int64_t unit_length) noexcept;

// The length of a microsecond or a nanosecond, which `unit` lacks.
[[nodiscard]] std::optional<std::int64_t> fine_unit_length(std::string_view name) noexcept;
// The length of any unit up to a week. A day has 24 hours.
[[nodiscard]] std::optional<std::int64_t> fixed_unit_length(std::string_view name) noexcept;

// `1h30m`, `-1.5 seconds`, or ISO 8601 without years and months: `P1DT2H`.
[[nodiscard]] std::optional<nanosecond_count> read_duration(std::string_view text) noexcept;
// `1d2h3m4.5s`
[[nodiscard]] std::string duration_text(nanosecond_count duration);

// Like their namesakes in dates.hpp.
[[nodiscard]] std::string date_text(const value::moment& date);
[[nodiscard]] std::optional<std::string> formatted(const value::moment& date, std::string_view pattern);

}  // namespace mqb::core::expressions
