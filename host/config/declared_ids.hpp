// Checks the ids that a step such as `unique_id` declares against the rest of the route.
#pragma once

#include "host/config/exactly_once.hpp"

#include <string>
#include <vector>

namespace mqb::config {

// Not empty if the records of one request or message would all get the same id.
[[nodiscard]] std::string shared_id_obstacle(const core::endpoint_definition& input, const known_types& types);

void add_declared_id_limits(const core::route_definition& route, const known_types& types, std::vector<std::string>& limits);

}  // namespace mqb::config
