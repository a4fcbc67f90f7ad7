// What the host concludes from the fate of a route's messages (docs/operate/monitoring.md#health). health_tracker defines it.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

namespace mqb::host {

// If several apply, the first one counts.
enum class health_value : std::uint8_t {
    failed,
    standby,
    stalled,
    disconnected,
    paused,
    dead_lettering,
    out_of_step,
    ended,
    starting,
    retrying,
    ok,
    idle,
};
inline constexpr std::array<std::string_view, 12> health_value_names{"failed",   "standby",        "stalled",     "disconnected",
                                                                     "paused",   "dead_lettering", "out_of_step", "ended",
                                                                     "starting", "retrying",       "ok",          "idle"};
[[nodiscard]] inline std::string_view health_name(health_value value) { return health_value_names.at(static_cast<std::size_t>(value)); }

struct health_verdict {
    health_value value = health_value::starting;
    bool needs_attention = false;
    std::string reason = {};  // quotes no message, so anyone may see it
    std::string error = {};   // may quote a message or a secret
    std::chrono::system_clock::time_point since = {};
};

}  // namespace mqb::host
