#include "host/server/supervisor/stop_deadlines.hpp"

#include <algorithm>

namespace mqb::host {

namespace {

// What a route itself may need to notice that its time is over.
constexpr std::chrono::seconds grace{1};

std::uint64_t progress_of(const route_run& run) {
    const core::ledger_totals totals = run.snapshot().totals;
    const std::uint64_t settled = totals.received - totals.in_flight;
    return totals.received + settled;
}

void limit_blocked_drains(const route_table& routes, steady_time now) {
    const bool is_all_blocked = std::ranges::all_of(routes, [](const auto& route) {
        return route->run.has_ended || (route->plan.definition.drain && !route->run.blocked_cause.empty());
    });
    for (const auto& route : routes) {
        run_state& run = route->run;
        if (run.has_ended || run.is_stopped) continue;
        if (!is_all_blocked) {
            run.deadline = no_deadline;
        } else if (run.deadline == no_deadline || progress_of(*run.handle) != run.progress) {
            run.progress = progress_of(*run.handle);  // the slow calls of several workers overlap, and look like one
            run.deadline = now + route->plan.definition.shutdown_timeout;
        }
    }
}

}  // namespace

void stop_deadlines::on_stop_requested(watched_route& route, steady_time now) {
    route.run.is_stopped = true;
    route.run.deadline = now + route.plan.definition.shutdown_timeout + grace;
}

void stop_deadlines::on_stop_extended(watched_route& route, steady_time now) const {
    if (!route.run.is_stopped) return;
    const steady_time previous = route.run.deadline;
    on_stop_requested(route, now);
    if (route.run.deadline - previous > grace)
        log_.write(core::log_level::info, route.name(), "", "stopping: still delivering the messages in flight");
}

void stop_deadlines::on_endpoint_closed(const watched_route& route, steady_time now) {
    if (route.run.is_stopped) last_close_ = now;
}

void stop_deadlines::on_overdue(watched_route& route, std::string cause, steady_time now) {
    route.run.overdue_cause = std::move(cause);
    route.run.is_stopped = true;
    route.run.deadline = now;
}

void stop_deadlines::on_blocked(watched_route& route, const std::string& cause, steady_time now) {
    route.run.blocked_cause = cause;
    route.run.handle->set_blocked(cause);
    route.run.blocked_warning_at = now + std::chrono::seconds{1};  // a busy machine causes shorter stalls
}

steady_time stop_deadlines::review(const route_table& routes, bool is_host_stopping, steady_time now) const {
    if (!is_host_stopping) limit_blocked_drains(routes, now);
    steady_time next = no_deadline;
    for (const auto& route : routes) {
        run_state& run = route->run;
        if (run.has_ended) continue;
        const steady_time deadline = deadline_of(*route);
        if (run.blocked_warning_at && std::min(*run.blocked_warning_at, deadline) <= now) {
            run.blocked_warning_at.reset();
            if (!run.blocked_cause.empty()) log_.write(core::log_level::warning, route->name(), "", run.blocked_cause);
        }
        next = std::min({next, deadline, run.blocked_warning_at.value_or(deadline)});
    }
    return next;
}

// Routes that stop together compete for the processors, so none counts as stuck while they are still closing endpoints.
steady_time stop_deadlines::deadline_of(const watched_route& route) const {
    const steady_time standstill = last_close_ + route.plan.definition.shutdown_timeout / 5 + grace;
    return std::max(route.run.deadline, standstill);
}

bool stop_deadlines::give_up_if_late(watched_route& route, steady_time now) const {
    run_state& run = route.run;
    if (run.has_ended || deadline_of(route) > now) return false;
    run.stuck_cause = run.overdue_cause.empty() ? run.blocked_cause : run.overdue_cause;
    if (run.stuck_cause.empty()) run.stuck_cause = "did not stop in time";
    run.has_ended = true;
    route.earlier.since = std::chrono::system_clock::now();
    const bool would_stand_by = route.exclusive && route.exclusive->is_yielding && !run.is_retired;
    if (would_stand_by) run.successor = static_cast<const deployed_route&>(route);
    return true;
}

}  // namespace mqb::host
