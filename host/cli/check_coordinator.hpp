// Tests whether the coordinator would grant the leases of exclusive routes.
#pragma once

#include "host/tools/common/check_report.hpp"

#include <chrono>

namespace mqb::host {

// Requests each lease as a standby does, and returns at once any that it gets. One result for each enabled exclusive route.
[[nodiscard]] std::vector<connect_result> try_coordinator(const loaded_routes& loaded, std::chrono::milliseconds default_timeout);

}  // namespace mqb::host
