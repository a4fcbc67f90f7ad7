// Reads a duration such as `90s` from an option.
#pragma once

#include <mqb/sdk/status.hpp>

#include <charconv>
#include <utility>

namespace mqb::stateful {

inline constexpr std::uint64_t ns_per_ms = 1'000'000;

// Returns milliseconds. Throws bad_config, naming `option`.
inline std::int64_t parse_duration(std::string_view option, std::string_view text, std::int64_t min_ms = 0) {
    constexpr std::int64_t day = 86'400'000;
    constexpr std::pair<std::string_view, std::int64_t> units[] = {{"ms", 1}, {"s", 1000}, {"m", 60'000}, {"h", 3'600'000}, {"d", day}};
    std::int64_t count = 0;
    const auto parsed = std::from_chars(text.data(), text.data() + text.size(), count);
    const std::string_view suffix(parsed.ptr, text.data() + text.size());
    for (const auto& [unit, unit_ms] : units) {
        if (parsed.ec != std::errc{} || suffix != unit) continue;
        if (count < 0 || count > 3650 * day / unit_ms || count * unit_ms < min_ms)
            throw sdk::bad_config(option, ": must be between ", min_ms, "ms and 3650d");
        return count * unit_ms;
    }
    throw sdk::bad_config(option, ": write a duration as an integer with the unit ms, s, m, h or d, such as 90s");
}

}  // namespace mqb::stateful
