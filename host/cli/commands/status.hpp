// status: shows the routes of a running host.
#pragma once

#include "host/cli/commands/commands.hpp"

#include <string>
#include <vector>

namespace mqb::host {

// Shows only the named routes, or all if `names` is empty. Returns the exit code, which is 1 if one of them does not exist.
[[nodiscard]] int status_of_routes(const status_options& options, const std::vector<std::string>& names);

}  // namespace mqb::host
