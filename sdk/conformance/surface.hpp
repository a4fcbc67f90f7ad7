// Applies what a factory's surface (docs/extend/plugin-surface.md) says about its configuration, as far as that is possible without a
// route.
#pragma once

#include "subject.hpp"

namespace mqb::conformance {

// Empty if the factory has none.
[[nodiscard]] boost::json::object surface_of(const mqb_plugin* plugin, const std::string& factory, const boost::json::object& schema);

// Gives each option that is always named after the route by default the case's topic.
void fill_route_names(const boost::json::object& surface, const boost::json::object& schema, boost::json::object& config,
                      std::string_view side);

// The surface's `redelivery_option` with a value that makes the source redeliver soon after a crash. Empty if it does so already.
[[nodiscard]] boost::json::object short_lease_of(const boost::json::object& surface, const boost::json::object& schema,
                                                 const boost::json::object& config);

}  // namespace mqb::conformance
