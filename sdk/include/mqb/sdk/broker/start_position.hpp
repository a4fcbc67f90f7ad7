// The option `start`: where an input begins in a log when it has no stored position.
#pragma once

#include <mqb/base/time_scanner.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::sdk::broker {

// A time of the years 0 to 9999 with any UTC offset, such as 2026-01-31T10:00:00.5+01:00, in a form that base::scan_time reads.
inline std::optional<time_point> parse_rfc3339(const std::string& text) {
    const base::scanned_time time = base::scan_time(text);
    if (!time || !time.offset || time.days < base::days_of({0, 1, 1}) || time.days > base::days_of({9999, 12, 31})) return {};
    return time_point{time.utc_seconds(), time.nanoseconds()};
}

struct start_position {
    enum class kind { earliest, latest, offset, time };
    kind from = kind::earliest;
    std::int64_t offset = 0;
    time_point time = {};

    // Throws bad_config.
    static start_position parse(const std::string& text) {
        if (text == "earliest") return {kind::earliest};
        if (text == "latest") return {kind::latest};
        if (const auto number = number_in<std::int64_t>(text); number && *number >= 0) return {kind::offset, *number};
        if (const auto moment = parse_rfc3339(text); moment && moment->seconds >= 0) return {kind::time, 0, *moment};
        throw bad_config("start: must be earliest, latest, an offset, or a time such as 2026-01-31T10:00:00Z", base::time_fault_note(text));
    }
};

}  // namespace mqb::sdk::broker
