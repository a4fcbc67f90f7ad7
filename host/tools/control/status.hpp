// What status shares with top.
#pragma once

#include <boost/json/object.hpp>

#include <string>
#include <vector>

namespace mqb::host {

// Keeps the named routes and their replays. Returns false, after printing the error, if a name is unknown.
[[nodiscard]] bool select_routes(boost::json::object& routes, const std::vector<std::string>& names, const char* command);

}  // namespace mqb::host
