// The option `start`: where an input begins in a log when it has no stored position.
#pragma once

#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::sdk::broker {

// An RFC 3339 time with any UTC offset, such as 2026-01-31T10:00:00.5+01:00.
inline std::optional<time_point> parse_rfc3339(const std::string& text) {
    std::tm parts{}, zone{};
    const char* rest = ::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
    if (!rest) return {};
    std::string decimals;
    if (*rest == '.')
        while (*++rest >= '0' && *rest <= '9') decimals += *rest;
    decimals.resize(9, '0');
    rest = ::strptime(rest, "%z", &zone);
    if (!rest || *rest != '\0') return {};
    return time_point{::timegm(&parts) - zone.tm_gmtoff, number_in<std::uint32_t>(decimals).value_or(0)};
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
        throw bad_config("start: must be earliest, latest, an offset, or a time such as 2026-01-31T10:00:00Z");
    }
};

}  // namespace mqb::sdk::broker
