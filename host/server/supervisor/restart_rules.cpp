#include "host/server/supervisor/restart_rules.hpp"

#include <algorithm>

namespace mqb::host {

bool needs_rewind(const core::route_snapshot& run) {
    return run.state == core::route_state::failed && !run.needs_operator && !run.abandoned && run.counts.contains("target_losses");
}

bool awaits_rewind(const watched_route& route) {
    const run_state& run = route.run;
    return run.restart_at && !run.is_retired && run.handle && needs_rewind(run.handle->snapshot());
}

std::string restart_refusal(const watched_route& route) {
    const std::string subject = quoted_route(route.name());
    if (route.run.is_retired) return subject + " is being reloaded; try again";
    if (!route.plan.broken.empty()) return subject + " cannot run: " + route.plan.broken + "; fix that and run `mqbridge reload`";
    if (route.report().snapshot.abandoned) return subject + " is stuck in a plugin; restart the host, or wait until the call returns";
    return {};
}

due_restarts take_due_restarts(const route_table& routes, steady_time now) {
    due_restarts due;
    for (const auto& route : routes) {
        const run_state& run = route->run;
        if (!run.restart_at || run.is_retired) continue;
        const bool is_busy = !run.has_ended || routes.replay_of(*route) != nullptr;
        if (is_busy || *run.restart_at > now) {
            due.next = std::min(due.next, std::max<steady_time>(*run.restart_at, now + std::chrono::milliseconds{50}));
            continue;
        }
        route->reset_run();
        ++route->earlier.counts["restarts"];
        due.routes.push_back(route.get());
    }
    return due;
}

std::optional<draining_pair> draining_pair::of(watched_route& forwarder, const route_table& routes, bool is_reloading) {
    if (forwarder.plan.feeder.empty() || !forwarder.plan.definition.drain || forwarder.replay) return std::nullopt;
    const auto feeder = routes.find(forwarder.plan.feeder);
    if (!feeder) return std::nullopt;
    return draining_pair{**feeder, forwarder, is_reloading};
}

bool draining_pair::needs_forwarder_again() const {
    const run_state& run = forwarder_.run;
    return !feeder_.run.has_ended && run.has_ended && !run.is_retired && forwarder_.state() == core::route_state::completed;
}

bool draining_pair::must_stop_feeder() const {
    const bool has_failed = is_over(forwarder_) && forwarder_.state() == core::route_state::failed;
    return has_failed && !feeder_.run.has_ended && !feeder_.run.is_stopped;
}

}  // namespace mqb::host
