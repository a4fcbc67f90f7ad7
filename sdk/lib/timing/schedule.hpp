// The times of an input's ticks: an interval, or a cron expression in a time zone.
#pragma once

#include "cron.hpp"

#include <cstdint>
#include <string>

namespace mqb::base {
class time_zone;
}

namespace mqb::timing {

using instant = std::chrono::sys_time<std::chrono::milliseconds>;

// RFC 3339 in UTC.
std::string instant_text(instant time);
// Accepts what instant_text() writes, from 1970 on. Throws std::runtime_error.
instant parse_instant(const std::string& text);

struct due_tick {
    instant time;
    std::int64_t skipped = 0;  // earlier ticks that it replaces; for cron, at most 100,000 are counted
};

class schedule {
public:
    explicit schedule(std::chrono::milliseconds interval) : interval_(interval) {}
    // Throws std::runtime_error if the zone is unknown.
    schedule(const cron& expression, const std::string& zone);

    // The value of `previous` for a timer that starts at `now`.
    instant origin(instant now) const;
    instant next(instant previous) const;
    // The last tick up to `now`. Requires next(previous) <= now.
    due_tick latest(instant previous, instant now) const;

private:
    std::chrono::sys_seconds first_match(std::chrono::sys_seconds from) const;

    std::chrono::milliseconds interval_{0};
    std::optional<cron> cron_;
    const base::time_zone* zone_ = nullptr;  // null for UTC
};

// From the options `interval`, `cron` and `timezone`. No value if none is set. Throws bad_config.
std::optional<schedule> schedule_of(std::optional<std::int64_t> interval_ms, const std::optional<std::string>& expression,
                                    const std::optional<std::string>& zone);

}  // namespace mqb::timing
