// Decides whether the components of a route can deliver exactly once, in one shared transaction or with stamps.
#pragma once

#include "core/route.hpp"
#include "host/config/known_types.hpp"

#include <map>
#include <string>
#include <vector>

namespace mqb::config {

// The first reason why the route cannot deliver exactly once, or empty.
[[nodiscard]] std::string exactly_once_obstacle(const core::route_definition& route, const known_types& types);

// Adds what the origin of the stamps says about them in its schema, such as how long ids are kept.
void add_stamp_limits(const core::endpoint_definition& input, const known_types& types, std::vector<std::string>& limits);

// An option without effect, or a way in which the route repeats messages although it has no obstacle. Empty: none.
[[nodiscard]] std::string exactly_once_warning(const core::route_definition& route, const known_types& types);

// The route that uses each scope of each destination.
class scope_owners {
public:
    // Returns the error if another route has one of this route's scopes, or empty.
    [[nodiscard]] std::string claim(const core::route_definition& route, const known_types& types);

private:
    std::map<std::pair<std::string, std::string>, std::string> routes_;  // by URL and scope
};

}  // namespace mqb::config
