// Warns if an output would infer types for an endless stream, or if no output uses the declared ones.
#pragma once

#include "host/config/endpoint_planner.hpp"

namespace mqb::config {

// `planned` is the definition of `route`, and `ends` has both chains of promises.
void warn_of_types(const route_shape& route, const core::route_definition& planned, const planned_ends& ends, const known_types& types,
                   findings& to);

}  // namespace mqb::config
