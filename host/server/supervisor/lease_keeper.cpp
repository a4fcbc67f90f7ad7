#include "host/server/supervisor/lease_keeper.hpp"

#include <algorithm>
#include <thread>
#include <utility>

namespace mqb::host {

void lease_keeper::stand_by(watched_route& route) {
    if (!route.exclusive) route.exclusive = lease_state{std::make_unique<lease>(route.leases, route.name())};
    route.exclusive->standby = route.exclusive->claim->current();
}

std::shared_ptr<const lease_term> lease_keeper::term_for_start(watched_route& route, bool has_lone_replay) const {
    lease::status& standby = route.exclusive->standby;
    const lease::status now = route.exclusive->claim->current();
    if (now.term && now.term->allows_start()) {
        if (has_lone_replay) {
            standby.cause = "waiting for a replay to release the output";
            return nullptr;
        }
        if (std::string obstacle = start_gate_ ? start_gate_(route, now.term) : ""; !obstacle.empty()) {
            standby = {};
            standby.cause = std::move(obstacle);
            return nullptr;
        }
        log_.write_uncollapsed(core::log_level::info, route.name(), "", "acquired the lease");
        return now.term;
    }
    if (now.cause == standby.cause) return nullptr;
    const bool was_error = std::exchange(standby, now).is_error;
    const core::log_level level = now.is_error ? core::log_level::warning : core::log_level::info;
    if (now.is_error && was_error)  // the errors of several members may alternate
        log_.write(level, route.name(), "", "standby: " + now.cause);
    else
        log_.write_uncollapsed(level, route.name(), "", "standby: " + now.cause);
    return nullptr;
}

bool lease_keeper::begin_yield_if_unleased(watched_route& route) const {
    lease_state& state = *route.exclusive;
    if (!route.monitor->is_losing_lease() || state.is_yielding) return false;
    state.is_yielding = true;
    log_.write_uncollapsed(core::log_level::warning, route.name(), "", "stopping before its lease ends: " + state.claim->current().cause);
    return true;
}

void lease_keeper::begin_handover(watched_route& route) const {
    log_.write_uncollapsed(core::log_level::info, route.name(), "", "handing over to a host with fewer routes");
    route.exclusive->is_yielding = route.exclusive->steps_down = true;
    ++route.earlier.counts["handovers"];
}

void lease_keeper::on_run_ended(watched_route& route, const core::route_snapshot& last, bool is_host_stopping) {
    if (!route.exclusive) return;
    lease_state& state = *route.exclusive;
    const bool has_lost_lease = last.state != core::route_state::completed && (state.is_yielding || route.monitor->is_fenced());
    if (has_lost_lease && !last.abandoned && !route.run.is_retired && !is_host_stopping) {
        if (state.steps_down) state.claim->step_down();
        route.reset_run();
        state.standby = {};
    } else if (!route.run.is_retired || last.abandoned) {
        release(route);
    }
}

void lease_keeper::release(watched_route& route) {
    if (!route.exclusive) return;
    std::erase_if(released_, [](const auto& one) { return one->is_released(); });
    lease& claim = *released_.emplace_back(std::move(route.exclusive->claim));
    route.exclusive.reset();
    const bool may_still_write = route.run.is_abandoned();
    may_still_write ? claim.let_expire() : claim.release();
}

void lease_keeper::wait_until_released() const {
    const steady_time limit = std::chrono::steady_clock::now() + std::chrono::seconds{3};
    while (!std::ranges::all_of(released_, &lease::is_released) && std::chrono::steady_clock::now() < limit)
        std::this_thread::sleep_for(std::chrono::milliseconds{5});
}

std::optional<lease_contender> lease_keeper::contender_of(const watched_route& route, bool is_busy) {
    if (!route.exclusive || !route.leases || route.leases->roster == nullptr) return std::nullopt;
    const lease_state& state = *route.exclusive;
    const route_run* const run = route.run.handle.get();
    const lease::status now = state.claim->current();
    const bool has_lease = now.term && !now.term->is_over();
    const bool is_working =
        run != nullptr && (state.steps_down || route.starts_paused || run->current_state() == core::route_state::running);
    const bool is_ready = has_lease ? is_working : run == nullptr && now.is_usable() && !now.is_error;
    const bool is_ending = route.run.has_ended || route.plan.definition.drain;
    return lease_contender{&route, state.claim.get(), has_lease, is_ready && !is_busy && !is_ending};
}

}  // namespace mqb::host
