#include "host/server/supervisor/replay_desk.hpp"

#include <algorithm>
#include <utility>

namespace mqb::host {

// How long a replay waits at most until the route that it takes the output from writes nothing more.
constexpr std::chrono::seconds max_wait_for_quiet{5};

core::result<watched_route*> replay_desk::admit(const std::string& name, replay_options options, bool is_host_stopping,
                                                std::function<void(const route_report&)> on_ended) {
    if (kept_ == nullptr) return refused_request("this host has no dead-letter store");
    if (is_host_stopping) return refused_request("the host is stopping");
    const auto found = routes_.find(name);
    if (!found) return found.error();
    watched_route& original = **found;
    if (!original.plan.broken.empty()) return refused_request(quoted_route(name) + " cannot run: " + original.plan.broken);
    if (original.run.is_retired) return refused_request(quoted_route(name) + " is being reloaded; try again");
    const std::string own_name = replay_name(name);
    if (std::ranges::any_of(routes_, [&](const auto& other) { return other->name() == own_name && !other->run.has_ended; }))
        return refused_request("a replay of " + quoted_route(name) + " is already running");
    const std::string origin = options.which.route.empty() ? name : options.which.route;
    const auto has_same_origin = [&](const auto& other) {
        return other->replay && other->replay->origin == origin && !other->run.has_ended;
    };
    if (std::ranges::any_of(routes_, has_same_origin))
        return refused_request("a replay of " + quoted_route(origin) + " is already running");

    watched_route& added = routes_.add();
    added.types = original.types;
    replay_state& state = added.replay.emplace();
    state.original = &original;
    state.origin = origin;
    state.endpoints = original.types->endpoints;
    state.on_ended = std::move(on_ended);
    const bool is_running = original.run.is_active();
    const bool may_run = is_running || original.leases != nullptr;
    if (original.plan.isolated) state.order = replay_order{options, may_run};
    planned_replay planned =
        plan_replay(original.plan.definition, std::move(options), may_run, *kept_, added.types->middlewares, state.endpoints);
    core::route_definition& definition = added.plan.definition;
    definition = std::move(planned.definition);
    state.screen = std::move(planned.screen);
    state.requested_at = std::chrono::steady_clock::now();
    state.is_alone = writes_alone(definition.output, added.types->endpoints) || writes_alone(definition.input, added.types->endpoints);
    definition.borrows_output = state.is_alone && is_running;
    if (state.order) state.order->borrows_output = definition.borrows_output;
    if (definition.borrows_output && original.run.handle->snapshot().state != core::route_state::paused) {
        state.resumes_original = true;
        original.run.handle->pause();
    }
    return &added;
}

replay_desk::turn replay_desk::take_turn(watched_route& replay, steady_time now) {
    const watched_route& original = *replay.replay->original;
    if (!replay.replay->is_alone || original.run.has_ended || original.report().snapshot.is_quiet) return turn::start;
    if (now - replay.replay->requested_at <= max_wait_for_quiet) return turn::wait;
    replay.run.has_ended = true;
    fail(replay, quoted_route(original.name()) +
                     " still has messages in flight to an output that allows only one writer; try again later, "
                     "or stop the host and replay with the route file");
    finish(replay);
    routes_.remove(replay);
    return turn::failed;
}

watched_route* replay_desk::borrower_of(const std::string& name) const {
    const auto original = routes_.find(name);
    watched_route* const replay = original ? routes_.replay_of(**original) : nullptr;
    return replay != nullptr && replay->plan.definition.borrows_output && !replay->run.is_stopped ? replay : nullptr;
}

// The paused route keeps its locks, so a replay that waits for one would never end.
bool replay_desk::fail_if_locked_out(watched_route& replay) const {
    const core::route_snapshot snapshot = replay.report().snapshot;
    const bool is_locked_out = snapshot.counts.contains("lock_waits") && !snapshot.cause.empty();
    if (is_locked_out) fail(replay, snapshot.cause + "; stop the host and replay with the route file");
    return is_locked_out;
}

void replay_desk::fail(watched_route& replay, std::string cause) const {
    replay.plan.broken = std::move(cause);
    log_.write(core::log_level::error, replay.name(), "", "failed: " + replay.plan.broken);
}

void replay_desk::finish(watched_route& route) {
    if (!route.replay) return;
    replay_state& state = *route.replay;
    if (std::exchange(state.resumes_original, false) && state.original->run.is_active()) state.original->run.handle->resume();
    const auto notify = std::exchange(state.on_ended, {});
    if (!notify) return;
    const route_report report = route.report();
    state.original->replayed += report.snapshot.totals.delivered + report.snapshot.totals.replied;
    notify(report);
}

}  // namespace mqb::host
