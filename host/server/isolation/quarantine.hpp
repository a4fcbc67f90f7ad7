// The input middleware of a child that follows a crash: it records what is in flight, and passes suspects in small groups.
#pragma once

#include "core/route.hpp"
#include "host/server/isolation/crash_history.hpp"
#include "host/server/isolation/shared_memory.hpp"

namespace mqb::host {

// Adds it as near to the source as the other middlewares allow. The memory outlives the route.
void add_quarantine(core::route_definition& to, const core::CustomMiddlewareFactory& middlewares, suspect_limits suspects,
                    shared_memory& memory);

}  // namespace mqb::host
