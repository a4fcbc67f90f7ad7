// replay: sends the dead letters of a route through that route again, as a route of their own.
#pragma once

#include "core/registry.hpp"
#include "core/route.hpp"
#include "host/server/routes/report.hpp"
#include "host/server/state/host_state.hpp"
#include "host/state/replay_plan.hpp"

#include <cstdint>
#include <memory>
#include <string>

namespace mqb::host {

// The store holds a message as the source delivered it, wherever it failed, so its input middlewares have yet to be applied to it.
enum class replay_mode : std::uint8_t {
    checked,    // applies the input middlewares, and skips the records for which that would give a wrong result
    forced,     // applies them to every record
    unchanged,  // sends the stored bytes to the output
};

struct replay_options {
    state::letter_filter which;  // its route may differ from the one that sends them; empty: it is that one
    replay_mode mode = replay_mode::checked;
    std::uint32_t rate = 0;  // messages per second; 0: no limit
};

// What another process needs to plan the same replay.
struct replay_order {
    replay_options options;
    bool is_route_running = false, borrows_output = false;
};

using state::replay_name;
using state::replay_screen;

struct planned_replay {
    core::route_definition definition;
    std::shared_ptr<replay_screen> screen;  // null: nothing is skipped
};

// Adds the replay's input type to `endpoints`. `is_route_running`: the original route runs in this process.
[[nodiscard]] planned_replay plan_replay(const core::route_definition& route, replay_options options, bool is_route_running,
                                         const host_state& kept, const core::CustomMiddlewareFactory& middlewares,
                                         core::CustomEndpointFactory& endpoints);
// Adds the number of skipped records to the report, and the reasons to its cause. `screen` may be null.
void add_skipped(const replay_screen* screen, route_report& report);

// Something of this endpoint, or of one inside it, must not be written by two at a time: its schema says so.
[[nodiscard]] bool writes_alone(const core::endpoint_definition& output, const core::CustomEndpointFactory& endpoints);

}  // namespace mqb::host
