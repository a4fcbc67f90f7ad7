// Follows captured changes from a route's input to its outputs, so that none loses its operation on the way
// (docs/details/mirrors-in-detail.md#deletions).
#pragma once

#include "host/config/endpoint_planner.hpp"

namespace mqb::config {

// Tells each filter before an output that applies deletes to keep the copy right, and guards each output that cannot represent a delete.
// If the input is known to be a capture, such an output is an error, and so is a filter that would drop deletes unseen.
void plan_change_flow(const route_shape& route, core::route_definition& definition, const planned_ends& ends, const known_types& types,
                      findings& to);

}  // namespace mqb::config
