// Names the routes whose files give them no name (docs/routes.md#a-route-without-a-name).
#pragma once

#include "host/config/route_set.hpp"

#include <string>

namespace mqb::host {

// Reads the state directory, in which an earlier release may have given such a route its state under the name "route".
// `state_option` is the value of --state-dir.
void name_after_files(config::route_set& set, const std::string& state_option);

}  // namespace mqb::host
