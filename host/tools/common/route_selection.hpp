// Finds the routes of a running host that a name or a pattern on the command line selects.
#pragma once

#include "host/tools/common/state_place.hpp"

#include <expected>
#include <functional>
#include <string>

namespace mqb::host {

// Calls `act` for each route, also after a failure, and returns the exit code of the last failure. The host checks a plain name.
[[nodiscard]] int for_selected_routes(const host_client& client, const std::string& selector, const char* command,
                                      const std::function<int(const std::string& route)>& act);

// For a command that works on one route. The error is an exit code, whose cause has been printed.
[[nodiscard]] std::expected<std::string, int> one_selected_route(const host_client& client, const std::string& selector,
                                                                 const char* command);

}  // namespace mqb::host
