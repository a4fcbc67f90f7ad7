#include "host/server/supervisor/watched_route.hpp"

namespace mqb::host {

void watched_route::reset_run() {
    if (run.handle) add_counters(run.handle->snapshot(), earlier);
    earlier.since = std::chrono::system_clock::now();
    run = {};
    if (exclusive) exclusive->is_yielding = exclusive->steps_down = false;
}

route_report watched_route::report() const {
    route_report out{name(), {}};
    if (run.handle) {
        out.snapshot = run.handle->snapshot();
        out.tables = monitor->tables();
        if (!plan.broken.empty()) out.snapshot.cause = plan.broken;
    } else if (replay && !run.has_ended) {
        out.snapshot.since = std::chrono::system_clock::now();
    } else if (exclusive && !run.has_ended) {
        out.is_standby = out.snapshot.is_quiet = true;
        out.snapshot.since = earlier.since;
        out.snapshot.cause = exclusive->standby.cause;
        out.is_held_elsewhere = exclusive->standby.is_held_elsewhere;
        out.is_uncoordinated = !exclusive->claim->current().is_usable();
    } else {
        out.snapshot.state = plan.broken.empty() ? core::route_state::stopped : core::route_state::failed;
        if (run.has_completed) out.snapshot.state = core::route_state::completed;
        out.snapshot.since = earlier.since;
        out.snapshot.cause = plan.broken;
    }
    if (run.is_stuck()) {
        out.snapshot.state = core::route_state::failed;
        out.snapshot.since = earlier.since;
        out.snapshot.cause = run.stuck_cause;
        out.snapshot.abandoned = true;
        out.snapshot.limits.clear();
        out.snapshot.is_idle = false;
        out.snapshot.next_try.reset();
    }
    if (run.restart_at) out.snapshot.next_try = std::chrono::system_clock::now() + (*run.restart_at - std::chrono::steady_clock::now());
    out.is_paused_by_operator = starts_paused;
    out.has_ended = run.has_ended;
    out.retries = probes->metrics.retries;  // after the snapshot, so that no success is seen before the retry that led to it
    out.replayed = replayed;
    if (run.is_active()) out.blocked = run.blocked_cause;
    if (replay && !run.has_ended) out.replay_of = replay->original->name();
    if (plan.has) out.guarantee = plan.has->text();
    const bool has_stopped_at_limiter = out.snapshot.counts.contains("returned_by_limiter");
    add_counters(earlier, out.snapshot);
    out.returned_earlier = earlier.totals.returned;
    if (replay) add_skipped(replay->screen.get(), out);
    if (run.handle) run.handle->complete(out);
    // An abort returns messages as a matter of course, and they are neither lost nor duplicated. A limiter does so at a stop.
    if (plan.definition.requires_exactly_once || has_stopped_at_limiter) out.returned_earlier = out.snapshot.totals.returned;
    return out;
}

route_brief watched_route::brief() const {
    if (run.handle && !run.is_stuck()) return {this, probes.get(), run.handle->current_state(), false};
    const route_report full = report();
    return {this, probes.get(), full.snapshot.state, full.is_standby};
}

}  // namespace mqb::host
