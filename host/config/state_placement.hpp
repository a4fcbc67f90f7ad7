// Completes the inventory of a route, and puts its state on the state server if there is one.
#pragma once

#include "host/config/plan.hpp"

namespace mqb::config {

// Turns the item for the file of an embedded store into the item for that store. `options` is its map as written.
void describe_embedded_store(state_item& item, const core::nested_definition& store, const node& options);

// Replaces an embedded store with its table on the state server.
void move_store_to_server(core::nested_definition& store, const state_item& item, const node& options, const known_types& types,
                          findings& found);

void place_state(planned_route& route, const route_shape& written, const settings& given, const known_types& types, findings& found);

}  // namespace mqb::config
