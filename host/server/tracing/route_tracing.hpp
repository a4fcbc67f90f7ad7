// Connects the routes of this process to the journal and to the step of the setting `otel`. One thread at a time.
#pragma once

#include "host/server/routes/route_monitor.hpp"
#include "host/server/state/host_state.hpp"

namespace mqb::host {

// Returns the definition to run. The monitor observes its points already. `kept` may be null, and the log lives until close_journal.
[[nodiscard]] core::route_definition with_tracing(core::route_definition route, const core::route_environment& environment,
                                                  route_monitor& monitor, const host_state* kept);
// After the routes have ended. It waits a few seconds at most.
void close_journal();

}  // namespace mqb::host
