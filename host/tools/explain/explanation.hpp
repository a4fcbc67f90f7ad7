// explanation: what a route guarantees, what a message passes, the memory that it may take, and what a crash can do.
#pragma once

#include "host/server/routes/station.hpp"

namespace mqb::host {

[[nodiscard]] std::string explanation_text(const std::vector<route_outline>& routes, const config::known_types& types);
[[nodiscard]] std::string explanation_json(const std::vector<route_outline>& routes, const config::known_types& types);

}  // namespace mqb::host
