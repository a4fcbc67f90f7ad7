// check_connect: makes and connects the endpoints of routes, each for itself, and closes them; nothing is read and nothing is sent.
#pragma once

#include "host/tools/common/check_report.hpp"

#include <functional>
#include <vector>

namespace mqb::host {

// Prints the results and returns the exit code.
using connect_reporter = std::function<int(const std::vector<connect_result>&)>;

// Both ends of every enabled route and the endpoint of its dead letters, all at once, each for at most the route's startup timeout, or
// ten seconds. In the order of the files, followed by the coordinator. A port or file that the host of `state_dir` uses is not tried.
// Returns what `report` returns. If a plugin hangs, the process exits after `report`.
[[nodiscard]] int connect_all(const loaded_routes& loaded, const std::string& state_dir, const connect_reporter& report);

}  // namespace mqb::host
