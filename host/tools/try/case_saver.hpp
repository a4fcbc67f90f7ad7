// Adds a test to the test file of a route file.
#pragma once

#include "host/server/plans/loaded_routes.hpp"
#include "host/tools/test/test_case.hpp"

namespace mqb::host {

// Creates the file or appends to it, and only after the test has passed as it is written. `memory` is as for run_trial.
void save_case(test_case test, const std::string& path, const loaded_routes& loaded, const std::shared_ptr<core::store_factory>& memory);

}  // namespace mqb::host
