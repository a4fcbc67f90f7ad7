// The program as the child of a host: it runs one isolated route.
#pragma once

#include <array>
#include <csignal>

namespace mqb::host {

inline constexpr const char* isolated_route_argument = "--isolated-route";
// A terminal or a service manager sends these to every process. The host alone acts on them.
inline constexpr std::array signals_for_the_host{SIGINT, SIGTERM, SIGHUP};

// Expects the descriptors of shared_memory.hpp. Returns only if they are missing.
[[nodiscard]] int run_isolated_route();

}  // namespace mqb::host
