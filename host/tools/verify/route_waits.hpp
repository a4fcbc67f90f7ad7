// Waits for the running routes of a mirror. Each function throws verify_error if a route stops working meanwhile.
#pragma once

#include "host/tools/verify/listing.hpp"
#include "host/tools/verify/mirror_host.hpp"
#include "host/tools/verify/mirror_plan.hpp"

#include <map>

namespace mqb::host {

// Until the route has settled what its source holds now.
void await_backlog(const mirror_host& host, const std::string& route, verify_progress& progress);
// Until the route, which drains, has ended.
void await_drain(const mirror_host& host, const std::string& route, verify_progress& progress);
// Sends the request for a pass of each of its tables, and returns the results by the tables' names.
[[nodiscard]] std::map<std::string, boost::json::value> await_repair(const mirror_host& host, const mirror_routes& mirror,
                                                                     const boost::json::object& request, verify_progress& progress);

}  // namespace mqb::host
