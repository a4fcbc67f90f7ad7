// Names the routes whose files give them no name (docs/components/route-files.md#a-route-without-a-name).
#pragma once

#include "host/config/route_set.hpp"

#include <string>

namespace mqb::host {

// Reads the state directory, in which an earlier release may have given such a route its state under the name "route".
// `state_option` is the value of --state-dir.
void name_after_files(config::route_set& set, const std::string& state_option);

// Undoes that for a route whose position is outside the state directory and under its name, as in a `checkpoint_store` or at a
// mirror's target. No local record need exist of such a position. Only a plan shows it, so the types must be known.
void keep_names_of_outside_positions(config::route_set& set, const config::known_types& types, config::findings& found);

}  // namespace mqb::host
