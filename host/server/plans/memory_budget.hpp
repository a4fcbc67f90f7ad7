// Divides the host's memory_limit among its routes.
#pragma once

#include "host/config/plan.hpp"

#include <cstdint>
#include <vector>

namespace mqb::host {

// Sets memory_limit and byte_share of the enabled routes, and warns if the limit is too small for them.
void share_memory(const config::route_set& files, const config::known_types& types, std::vector<config::planned_route>& routes,
                  config::findings& found);

// The limit on a route's messages in flight, after its share is applied.
[[nodiscard]] inline std::uint64_t in_flight_limit(const core::route_definition& route) noexcept {
    return route.byte_share != 0 ? route.byte_share : route.max_in_flight_bytes;
}

}  // namespace mqb::host
