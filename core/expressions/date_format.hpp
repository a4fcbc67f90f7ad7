// The syntax of date formats, and the parser that reads dates with them. Functions without state; any thread.
#pragma once

#include "core/expressions/date_precision.hpp"

#include <mqb/base/time_scanner.hpp>

#include <array>

namespace mqb::core::expressions {

inline constexpr std::array<const char*, 12> month_names = {"January", "February", "March",     "April",   "May",      "June",
                                                            "July",    "August",   "September", "October", "November", "December"};
inline constexpr std::array<const char*, 7> weekday_names = {"Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"};

struct date_directive {
    char letter = 0;         // 0: malformed. Every fraction of a second is 'f'.
    char flag = 0;           // '-' for no padding, ':' in an offset, or '.' before a fraction
    std::size_t digits = 0;  // of a fraction; 0 if the format does not say
};
// Removes a directive from the front of `format`, which begins after the `%`.
[[nodiscard]] date_directive take_directive(std::string_view& format) noexcept;

// Which instant a local time stands for if its zone skips or repeats it.
enum class dst_choice : std::uint8_t { compatible, earlier, later, reject };

struct parsed_date {
    value::moment date{};
    std::string_view problem = {};           // static text; empty on success
    std::optional<std::size_t> offset = {};  // of the problem in the text
    bool fits_format = false;                // the problem is in what the text means
};

// Reads ISO 8601 with the limits of expressions: no hour 24, and a fraction of at most nine digits.
[[nodiscard]] base::scanned_time scan_date(std::string_view text) noexcept;
// For a message: the fault that scan_date finds, in parentheses after a space. Empty if the text does not begin like a date.
[[nodiscard]] std::string date_fault_note(std::string_view text);
// The invalid date that `d` gives for such a text. It has no time, so its fields hold the fault for the error of whatever uses it.
[[nodiscard]] value invalid_date_of(std::string_view text, zone z) noexcept;
[[nodiscard]] std::string date_fault_note(const value::moment& invalid);

// Why dates cannot be parsed with this format, or an empty string.
[[nodiscard]] std::string parse_format_problem(std::string_view format);
// `format` has no problem. It consists of directives, or is `rfc3339`, `iso8601` or `rfc2822`. Takes linear time.
[[nodiscard]] parsed_date parse_date(std::string_view text, std::string_view format, zone z = nullptr,
                                     dst_choice choice = dst_choice::compatible);

}  // namespace mqb::core::expressions
