// Loads routes without their secrets, by finding a placeholder that suits each unset variable and each missing secret file.
//
// No finding is suppressed. The routes are loaded again with other placeholders until none of them causes a finding.
#pragma once

#include "host/server/plans/loaded_routes.hpp"

#include <functional>

namespace mqb::host {

// The result has a note that lists what was replaced.
[[nodiscard]] loaded_routes load_without_secrets(const std::function<loaded_routes()>& load);

// For a trial, whose endpoints are stand-ins. A value that a real part of the route uses is required as usual.
[[nodiscard]] loaded_routes load_without_mocked_secrets(const std::function<loaded_routes()>& load);

}  // namespace mqb::host
