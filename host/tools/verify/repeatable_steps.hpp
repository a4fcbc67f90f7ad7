// Decides which steps of a route a comparison applies to the source's rows.
#pragma once

#include "core/route.hpp"

namespace mqb::host {

// Removes the steps that leave rows as they are. Throws verify_error for one that may not give the same row a second time.
void keep_repeatable_steps(std::vector<core::middleware_definition>& steps, const core::CustomMiddlewareFactory& types);

}  // namespace mqb::host
