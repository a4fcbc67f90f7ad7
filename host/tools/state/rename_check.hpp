// Finds the positions that are named after a route and that `state move` cannot rename.
#pragma once

#include "host/server/plans/position_record.hpp"
#include "host/tools/state/workspace.hpp"

namespace mqb::host::state_tools {

// Throws checkpoint_error if an option would keep a position that the route now abandons, and warns of the other positions.
void check_renamed_positions(const workspace& site, const config::planned_route& route, const std::string& old_name,
                             const position_record& readers);

}  // namespace mqb::host::state_tools
