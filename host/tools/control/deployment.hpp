// What status, pause and resume do when they address a deployment through its state server.
#pragma once

#include "host/state/state_server.hpp"

#include <boost/json/object.hpp>

#include <set>

namespace mqb::host {

// {"deployment": NAME, "paused": [ROUTE], "hosts": {NAME: its status, with "age_seconds"}}, for the named routes or all.
[[nodiscard]] core::result<boost::json::object> deployment_status(state::state_server& server, const std::vector<std::string>& names);
// The routes of running hosts, and the paused ones, that a pattern selects. A plain name is returned unchecked.
[[nodiscard]] core::result<std::set<std::string>> routes_in_deployment(state::state_server& server, const std::string& selector);
// Returns the text that confirms it.
[[nodiscard]] core::result<std::string> pause_in_deployment(state::state_server& server, const std::string& route, bool is_pause);

}  // namespace mqb::host
