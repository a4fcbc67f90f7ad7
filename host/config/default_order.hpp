// default_order: the order that a route keeps without being asked for it.
#pragma once

#include "host/config/endpoint_planner.hpp"
#include "host/config/plan.hpp"

namespace mqb::config {

// If the output replaces by key, keeps the route from sending a retried message after a newer one. It may ask for order, and then updates
// the promises in `ends`. Call it before the guarantee is computed.
void order_replaced_keys(const route_shape& from, planned_ends& ends, const known_types& types, planned_route& route, findings& to);

// Decides whether the input's steps retry a message in place, and removes the order from the route's guarantee if they do not.
void plan_step_order(const route_shape& from, const planned_ends& ends, const known_types& types, planned_route& route);

}  // namespace mqb::config
