#include "timestamp.hpp"

#include <mqb/sdk/broker/start_position.hpp>

#include <chrono>

namespace mqb::line_protocol {

namespace {

std::optional<std::int64_t> checked_nanoseconds(std::int64_t count, time_unit unit, std::int64_t fraction) {
    std::int64_t nanoseconds = 0;
    if (__builtin_mul_overflow(count, static_cast<std::int64_t>(unit), &nanoseconds)) return std::nullopt;
    if (__builtin_add_overflow(nanoseconds, fraction, &nanoseconds)) return std::nullopt;
    return nanoseconds;
}

}  // namespace

std::optional<std::int64_t> nanoseconds_of_number(std::string_view number, time_unit unit) {
    const std::size_t point = number.find('.');
    const auto count = sdk::broker::number_in<std::int64_t>(number.substr(0, point));
    if (!count || unit == time_unit::rfc3339) return std::nullopt;
    if (point == std::string_view::npos) return checked_nanoseconds(*count, unit, 0);
    std::int64_t fraction = 0;
    auto weight = static_cast<std::int64_t>(unit);
    for (const char digit : number.substr(point + 1)) {
        if (digit < '0' || digit > '9') return std::nullopt;
        weight /= 10;
        fraction += (digit - '0') * weight;
    }
    return checked_nanoseconds(*count, unit, number.starts_with('-') ? -fraction : fraction);
}

std::optional<std::int64_t> nanoseconds_of_rfc3339(std::string_view text) {
    constexpr std::size_t date_size = std::string_view("2026-01-31").size();
    if (text.size() <= date_size || text.find('\0') != std::string_view::npos) return std::nullopt;
    // parse_rfc3339 would take 30 February for a day in March.
    const std::chrono::year year(sdk::broker::number_in<int>(text.substr(0, 4)).value_or(0));
    const std::chrono::month month(sdk::broker::number_in<unsigned>(text.substr(5, 2)).value_or(0));
    const std::chrono::day day(sdk::broker::number_in<unsigned>(text.substr(8, 2)).value_or(0));
    if (!(year / month / day).ok()) return std::nullopt;

    std::string canonical(text);
    if (canonical[date_size] == ' ' || canonical[date_size] == 't') canonical[date_size] = 'T';
    if (canonical.back() == 'z') canonical.back() = 'Z';
    const auto time = sdk::broker::parse_rfc3339(canonical);
    if (!time) return std::nullopt;
    return checked_nanoseconds(time->seconds, time_unit::s, time->nanoseconds);
}

bool append_time(std::string& output, std::int64_t nanoseconds, time_unit unit) {
    const auto length = static_cast<std::int64_t>(unit == time_unit::rfc3339 ? time_unit::s : unit);
    std::int64_t count = nanoseconds / length;
    std::int64_t remainder = nanoseconds % length;
    if (remainder < 0) {
        --count;
        remainder += length;
    }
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
