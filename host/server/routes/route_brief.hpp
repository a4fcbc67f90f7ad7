// The part of a route's report that is cheap enough to read periodically for thousands of routes.
#pragma once

#include "host/server/routes/route_changes.hpp"

namespace mqb::host {

struct route_probes;

// The pointers are valid until the route is forgotten.
struct route_brief {
    const deployed_route* route = nullptr;
    const route_probes* probes = nullptr;
    core::route_state state = core::route_state::starting;
    bool is_standby = false;

    [[nodiscard]] std::string_view state_text() const noexcept { return is_standby ? "standby" : core::to_text(state); }
};

}  // namespace mqb::host
