// Makes a route's part of the state directory a working copy of what the state server holds.
#pragma once

#include "host/config/file_sharing.hpp"
#include "host/server/state/host_state.hpp"

namespace mqb::host {

// The environment for one run of `route`, which downloads the files before it creates an endpoint, and uploads their changes.
// `kept` may be null.
[[nodiscard]] core::route_environment with_shared_files(const core::route_environment& environment, const core::route_definition& route,
                                                        config::file_sharing sharing, const host_state* kept);

}  // namespace mqb::host
