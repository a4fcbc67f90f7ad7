// The client of `check --connect`. A broker disconnects a client when another connects under its id, and publishes its last will.
// The route may be running on any host, so a check never uses its id.
#pragma once

#include "session.hpp"

namespace mqb::mqtt {

// Connects as `ROUTE_ID-check`, with a session that ends with the connection. Throws like a session, and names that id in a refusal.
void open_trial(std::optional<session>& trial, const config& options, const broker::url& server, const std::string& route_id,
                broker::omissions& left_out, const std::function<bool()>& is_stopping);

}  // namespace mqb::mqtt
