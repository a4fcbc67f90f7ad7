// Reads and writes event times.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::windowing {

// Each value is the number of decimal places between the unit and a nanosecond.
enum class time_unit { automatic = -1, seconds = 9, milliseconds = 6, microseconds = 3, nanoseconds = 0 };

struct event_time {
    std::int64_t ms = 0;  // since 1970
    std::int64_t ns = 0;  // within that millisecond

    bool is_before(const event_time& other) const noexcept { return ms < other.ms || (ms == other.ms && ns < other.ns); }
};

// Reads a date or time, in which a missing offset means UTC, or a number since 1970. The year must be from 1000 to 9999.
std::optional<event_time> parse_event_time(std::string_view text, time_unit unit);
std::string format_time(std::int64_t ms);

}  // namespace mqb::windowing
