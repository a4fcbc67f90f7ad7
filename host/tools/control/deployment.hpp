// What status, pause and resume do when they address a deployment through its state server.
#pragma once

#include "host/state/state_server.hpp"

#include <boost/json/object.hpp>

namespace mqb::host {

// {"deployment": NAME, "paused": [ROUTE], "hosts": {NAME: its status, with "age_seconds"}}, for the named routes or all.
[[nodiscard]] core::result<boost::json::object> deployment_status(state::state_server& server, const std::vector<std::string>& names);
// Returns the text that confirms it.
[[nodiscard]] core::result<std::string> pause_in_deployment(state::state_server& server, const std::string& route, bool is_pause);

}  // namespace mqb::host
