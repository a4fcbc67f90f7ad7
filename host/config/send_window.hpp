// Chooses a route's send window, and the size to which it grows with the round trip to the output.
#pragma once

#include "host/config/endpoint_planner.hpp"
#include "host/config/plan.hpp"

namespace mqb::config {

// The endpoints must already be in `route.definition`.
void plan_send_window(const route_options& options, const planned_ends& ends, const known_types& types, planned_route& route, findings& to);

}  // namespace mqb::config
