// Checks a route whose output commits only at the end of its input.
#pragma once

#include "host/config/endpoint_planner.hpp"
#include "host/config/plan.hpp"

namespace mqb::config {

// Messages are acknowledged before that commit. So the input must end, and a later run must see all of them again.
// `ends` has both chains of promises.
void check_load(const route_shape& route, const planned_route& planned, const planned_ends& ends, const known_types& types, findings& to);

}  // namespace mqb::config
