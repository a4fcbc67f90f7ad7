// Says whether everything that a route was to deliver has arrived.
#pragma once

#include "core/route.hpp"

#include <string>

namespace mqb::core {

// As in "2 dead letters, 1 gap in the source". Empty if nothing is missing but what the route has asked to drop.
[[nodiscard]] std::string losses_of(const route_snapshot& route);

}  // namespace mqb::core
