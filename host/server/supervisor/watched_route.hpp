// What the supervisor knows about one route or replay, and the report that follows from it.
#pragma once

#include "host/server/routes/replay.hpp"
#include "host/server/routes/route_brief.hpp"
#include "host/server/routes/route_monitor.hpp"
#include "host/server/routes/route_run.hpp"

#include <chrono>
#include <optional>

namespace mqb::host {

using steady_time = std::chrono::steady_clock::time_point;
inline constexpr steady_time no_deadline = steady_time::max();

// One run of a route. Each restart, reload and return to standby begins with a new one.
//
// A run that passes its deadline is stuck. It is reported as failed and counts as ended, but it still waits for its plugin and may hold
// files and connections, so it is neither replaced nor destroyed. If it ends after all, its successor starts.
struct run_state {
    std::unique_ptr<route_run> handle;  // null: never started
    std::uint64_t buffer_budget = 0;    // with which it was started
    bool has_ended = false;
    bool has_completed = false;             // before a rollback, so that it is not started again
    bool is_retired = false;                // a reload replaces or removes the route
    std::optional<steady_time> restart_at;  // set only while it is failed

    // stop_deadlines sets these.
    bool is_stopped = false;             // it was asked to stop, and its deadline stays
    steady_time deadline = no_deadline;  // after which it is given up
    std::uint64_t progress = 0;          // of a blocked drain, when its deadline was set
    std::string blocked_cause;           // "blocked in PLUGIN.FUNCTION"
    std::optional<steady_time> blocked_warning_at;
    std::string overdue_cause;                // as the run has reported it
    std::string stuck_cause;                  // empty unless it is stuck
    std::optional<deployed_route> successor;  // only while it is stuck

    [[nodiscard]] bool is_active() const noexcept { return handle && !has_ended; }
    [[nodiscard]] bool is_stuck() const noexcept { return !stuck_cause.empty(); }
    // One of its threads may never come back.
    [[nodiscard]] bool is_abandoned() const { return is_stuck() || (handle && handle->snapshot().abandoned); }
};

// The claim of an exclusive route. It continues across runs, until lease_keeper releases it.
struct lease_state {
    std::unique_ptr<lease> claim;  // never null
    bool is_yielding = false;      // the run is stopping, and the route will then stand by
    bool steps_down = false;       // it yields for a handover, not because its lease is running out
    lease::status standby = {};    // as last logged
};

struct watched_route;

struct replay_state {
    watched_route* original = nullptr;      // the route that it copies
    std::string origin;                     // the route whose dead letters it sends
    core::CustomEndpointFactory endpoints;  // the host's, plus its source of dead letters
    bool is_alone = false;                  // the original is paused meanwhile
    bool resumes_original = false;          // when the replay ends
    steady_time requested_at;
    std::shared_ptr<replay_screen> screen;
    std::optional<replay_order> order;  // if the original is isolated
    std::function<void(const route_report&)> on_ended;
};

struct watched_route : deployed_route {
    std::optional<replay_state> replay;  // its endpoints outlive the run
    run_state run;
    std::optional<lease_state> exclusive;

    // These continue across runs.
    bool starts_paused = false;  // an operator has paused it
    std::uint64_t replayed = 0;  // as in route_report
    std::shared_ptr<route_probes> probes = std::make_shared<route_probes>();
    std::shared_ptr<route_monitor> monitor;  // of the latest run
    core::route_snapshot earlier;            // the sum of its earlier runs; `since` is when the last one ended

    // Prepares an ended route for another run, and keeps its counters.
    void reset_run();
    [[nodiscard]] route_report report() const;
    [[nodiscard]] route_brief brief() const;
    [[nodiscard]] core::route_state state() const { return report().snapshot.state; }
};

}  // namespace mqb::host
