// Decides where the messages of a route may spend a long backoff, and says why (docs/operate/waiting-messages.md).
#pragma once

#include "host/config/plan.hpp"

namespace mqb::config {

// Sets `waits_in` and `long_backoff`, and limits the guarantee's order to what then holds. The state of `route` has been placed.
void plan_waiting(planned_route& route, const route_shape& written, const settings& given, const known_types& types);

// A summary, and a line for each obstacle with its remedy.
[[nodiscard]] std::vector<std::string> backoff_lines(const long_backoff_plan& plan);
[[nodiscard]] std::string backoff_json(const long_backoff_plan& plan);

}  // namespace mqb::config
