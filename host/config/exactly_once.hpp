// Decides whether the components of a route can deliver exactly once, in one shared transaction or with stamps.
#pragma once

#include "core/route.hpp"
#include "host/config/known_types.hpp"

#include <string>
#include <vector>

namespace mqb::config {

// The first reason why the route cannot deliver exactly once, or empty.
[[nodiscard]] std::string exactly_once_obstacle(const core::route_definition& route, const known_types& types);

// Adds what the origin of the stamps says about them in its schema, such as how long ids are kept.
void add_stamp_limits(const core::endpoint_definition& input, const known_types& types, std::vector<std::string>& limits);

}  // namespace mqb::config
