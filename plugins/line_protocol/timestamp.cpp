#include "timestamp.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/base/time_scanner.hpp>
#include <mqb/sdk/metadata_text.hpp>

namespace mqb::line_protocol {

std::optional<std::int64_t> nanoseconds_of_number(std::string_view number, time_unit unit) {
    if (unit == time_unit::rfc3339) return std::nullopt;
    std::int64_t nanoseconds = 0;
    if (const auto count = base::parse_integer<std::int64_t>(number)) {
        if (__builtin_mul_overflow(*count, static_cast<std::int64_t>(unit), &nanoseconds)) return std::nullopt;
        return nanoseconds;
    }
    const auto scanned = base::scan_number(number);
    if (!scanned) return std::nullopt;
    base::decimal_digits digits = scanned->digits();
    if (digits.is_zero()) return 0;
    for (auto length = static_cast<std::int64_t>(unit); length > 1; length /= 10) ++digits.exponent;
    for (std::int64_t power = digits.whole_digits() - 1; power >= 0; --power) {
        const int digit = digits.digit_at(power) - '0';
        if (__builtin_mul_overflow(nanoseconds, 10, &nanoseconds)) return std::nullopt;
        if (__builtin_add_overflow(nanoseconds, digits.is_negative ? -digit : digit, &nanoseconds)) return std::nullopt;
    }
    return nanoseconds;
}

std::optional<std::int64_t> nanoseconds_of_rfc3339(std::string_view text) {
    const base::scanned_time time = base::scan_time(text);
    return time && time.offset ? time.utc_ticks(9) : std::nullopt;
}

bool append_time(std::string& output, std::int64_t nanoseconds, time_unit unit) {
    const auto length = static_cast<std::int64_t>(unit == time_unit::rfc3339 ? time_unit::s : unit);
    const auto [count, remainder] = base::floor_divide(nanoseconds, length);
    if (unit != time_unit::rfc3339) {
        output += sdk::join(count);
        return remainder == 0;
    }
    output += '"';
    sdk::append_rfc3339(output, {count, static_cast<std::uint32_t>(remainder)});
    output += '"';
    return true;
}

}  // namespace mqb::line_protocol
