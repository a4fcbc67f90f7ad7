// status: shows the routes of a running host.
#pragma once

#include "host/cli/commands.hpp"

#include <boost/json/object.hpp>

#include <string>
#include <vector>

namespace mqb::host {

// Shows only the named routes, or all if `names` is empty. Returns the exit code, which is 1 if one of them does not exist.
[[nodiscard]] int status_of_routes(const status_options& options, const std::vector<std::string>& names);

// Keeps the named routes and their replays. Returns false, after printing the error, if a name is unknown.
[[nodiscard]] bool select_routes(boost::json::object& routes, const std::vector<std::string>& names, const char* command);

}  // namespace mqb::host
