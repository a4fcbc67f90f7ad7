#include "host/server/supervisor/supervisor.hpp"

#include "host/loading/signal_guard.hpp"
#include "host/loading/watchdog.hpp"
#include "host/runtime/process_limits.hpp"
#include "host/server/isolation/isolated_run.hpp"
#include "host/server/plans/memory_budget.hpp"
#include "host/server/routes/replay.hpp"
#include "host/server/routes/resident_memory.hpp"
#include "host/server/routes/shared_files.hpp"
#include "host/server/tracing/route_tracing.hpp"

#include <boost/asio/post.hpp>

#include <algorithm>
#include <csignal>
#include <thread>
#include <utility>

namespace mqb::host {

namespace {

// What a route itself may need to notice that its time is over.
constexpr auto grace = std::chrono::seconds{1};

// Signals that come together mean one thing: a terminal and a wrapper that both send one, a service manager that sends several kinds.
// Nobody asks twice as fast as this.
constexpr auto together = std::chrono::milliseconds{100};

std::uint64_t progress_of(const route_run& run) {
    const core::ledger_totals totals = run.snapshot().totals;
    const std::uint64_t settled = totals.received - totals.in_flight;
    return totals.received + settled;
}

// Its target has lost commits, and an input goes back only when it starts.
bool needs_rewind(const core::route_snapshot& run) {
    return run.state == core::route_state::failed && !run.needs_operator && !run.abandoned && run.counts.contains("target_losses");
}

}  // namespace

supervisor::supervisor(std::vector<config::planned_route> plan, const config::known_types& types, core::logger& log,
                       std::function<void()> leave, const host_state* kept, const std::shared_ptr<const coordinator>& leases)
    : log_(log), leave_(std::move(leave)), kept_(kept), pool_(own_process_limits().pool_threads()) {
    const std::shared_ptr<const config::known_types> borrowed{std::shared_ptr<void>{}, &types};
    for (deployed_route& route : deployable(std::move(plan), borrowed, leases))
        static_cast<deployed_route&>(*routes_.emplace_back(std::make_unique<watched>())) = std::move(route);
}

supervisor::~supervisor() = default;

void supervisor::run() {
    signals_.add(SIGTERM);
    signals_.add(SIGINT);
    const loading::signal_guard terminated{SIGTERM};
    const loading::signal_guard interrupted{SIGINT};
    wait_for_signal();
    const loading::watchdog dog{
        {[this] { pool_.add_thread(); }, [this] { pool_.retire_thread(); },
         [this](std::string_view route, std::string_view cause) {
             boost::asio::post(control_, [this, name = std::string{route}, text = std::string{cause}] { set_blocked(name, text); });
         }}};
    std::vector<watched*> all;
    for (const auto& w : routes_) all.push_back(w.get());
    start_all(all);
    const auto awaits_rewind = [](const auto& w) {
        return w->restart_at && !w->is_retired && w->route && needs_rewind(w->route->snapshot());
    };
    while (!all_ended() || (!is_stopping_ && (keeps_running_ || std::ranges::any_of(routes_, awaits_rewind)))) control_.run_one();
    wait_for_released_leases();
    if (std::ranges::any_of(routes_, [](const auto& w) { return is_abandoned(*w); })) leave_();
}

void supervisor::start_all(const std::vector<watched*>& routes) {
    if (std::ranges::any_of(routes, [](const watched* w) { return w->plan.is_drained_at_stop; }))
        unconnected_routes_ = std::make_shared<std::atomic<std::size_t>>(
            static_cast<std::size_t>(std::ranges::count_if(routes, [](const watched* w) { return w->plan.broken.empty() && !w->leases; })));
    for (watched* w : routes) start(*w);
    unconnected_routes_.reset();
    watch_forwarders();
    watch_leases();
}

// A draining forwarder ends after its feeder. If it fails, the feeder is stopped, which would wait for ever at a full buffer.
// The control is repeated, because an input gets it only while it is connected.
void supervisor::watch_forwarders() {
    const auto is_over = [this](const watched& w) { return w.has_ended && !w.restart_at && !is_replacing_; };
    bool is_waiting = false;
    for (const auto& forwarder : routes_) {
        if (forwarder->plan.feeder.empty() || !forwarder->plan.definition.drain || forwarder->replays) continue;
        const auto found = find(forwarder->plan.feeder);
        if (!found) continue;
        watched& feeder = **found;
        const bool is_needed_again = !feeder.has_ended && forwarder->has_ended && !forwarder->is_retired && !is_stopping_;
        if (is_needed_again && report_of(*forwarder).snapshot.state == core::route_state::completed && !replay_that_runs(*forwarder)) {
            end_run(*forwarder);  // the feeder was restarted or reloaded
            forwarder->has_completed = false;
            start(*forwarder);
        }
        is_waiting = is_waiting || !is_over(feeder) || !is_over(*forwarder);
        if (is_over(feeder) && forwarder->route && !forwarder->has_ended)
            forwarder->route->control_input("writer.ended", "{}", [](const core::control_outcome&) {});
        const bool has_failed = is_over(*forwarder) && report_of(*forwarder).snapshot.state == core::route_state::failed;
        if (!has_failed || feeder.has_ended || feeder.is_stopped) continue;
        stop(feeder);
        look_at_limits();
    }
    if (!is_waiting || is_stopping_) return;
    forwarder_timer_.expires_after(std::chrono::milliseconds{50});
    forwarder_timer_.async_wait([this](const boost::system::error_code& cancelled) {
        if (!cancelled) watch_forwarders();
    });
}

void supervisor::start(watched& w) {
    if (lasting_pauses_.contains(w.name())) w.starts_paused = true;
    w.earlier.since = std::chrono::system_clock::now();
    if (!w.plan.broken.empty()) {
        log_.write(core::log_level::error, w.plan.definition.name, "", "failed: " + w.plan.broken);
        w.has_ended = true;
        return release_lease(w);
    }
    tell_guarantee(w);
    if (!w.leases) {
        if (kept_ && kept_->server) kept_->server->adopt_fence({w.name(), 0});  // it may have been exclusive before a reload
        return launch(w, w.types->endpoints);
    }
    if (!w.claim) w.claim = std::make_unique<lease>(w.leases, w.name());
    w.standby = w.claim->current();
}

void supervisor::launch(watched& w, const core::CustomEndpointFactory& endpoints, std::shared_ptr<const lease_term> term) {
    core::route_environment in{endpoints, w.types->middlewares, log_, pool_.executor()};
    in.unconnected_routes = unconnected_routes_;
    in.observer = w.monitor = std::make_shared<route_monitor>(w.probes, std::move(term), stop_hooks_for(w));
    w.monitor->observe_points(w.plan.definition);
    w.monitor->set_byte_share(w.plan.definition.byte_share);
    w.buffer_budget = in_flight_limit(w.plan.definition);
    if (auto points = w.monitor->points()->summaries(); !are_same_points(points, w.earlier.points)) w.earlier.points = std::move(points);
    if (kept_) {
        kept_->warn_of_volatile_letters(w.plan.definition, log_);
        in.dead_letters = kept_->letters_for(w.plan.definition);
        in.directory_of = kept_->instance_directories(log_);
    }
    if (kept_ && (w.plan.isolated || w.order))
        w.route =
            std::make_unique<isolated_run>(control_, w.order ? w.replays->plan : w.plan, w.order, kept_->directory.path(), w.monitor, log_);
    else
        w.route = std::make_unique<local_run>(with_tracing(w.plan.definition, in, *w.monitor, kept_),
                                              with_shared_files(in, w.plan.definition, w.plan.shared_files, kept_));
    if (w.starts_paused) w.route->pause();
    w.route->start([this, &w] { boost::asio::post(control_, [this, &w] { on_ended(w); }); });
}

// A run posts its end last, so `w` outlives these events.
stop_hooks supervisor::stop_hooks_for(watched& w) {
    const auto extend = [this, &w] {
        if (!w.is_stopped) return;
        const clock::time_point limit = clock::now() + w.plan.definition.shutdown_timeout + grace;
        if (limit - w.limit > grace) log_.write(core::log_level::info, w.name(), "", "stopping: still delivering the messages in flight");
        w.limit = limit;
    };
    const auto note_close = [this, &w] {
        if (w.is_stopped) last_close_ = clock::now();
    };
    stop_hooks hooks;
    if (!w.plan.has_shutdown_timeout) hooks.on_extended = [this, extend] { boost::asio::post(control_, extend); };
    hooks.on_closed = [this, note_close] { boost::asio::post(control_, note_close); };
    hooks.on_overdue = [this, &w](std::string cause) {
        boost::asio::post(control_, [this, &w, cause = std::move(cause)] {
            w.overdue_cause = cause;
            w.is_stopped = true;
            w.limit = clock::now();
            look_at_limits();
        });
    };
    return hooks;
}

void supervisor::tell_guarantee(const watched& w) {
    if (!w.plan.has) return;
    const core::route_definition& d = w.plan.definition;
    log_.write_uncollapsed(core::log_level::info, d.name, "", d.input.type + " to " + d.output.type + ": " + w.plan.has->text());
}

void supervisor::on_ended(watched& w) {
    const bool was_stuck = !std::exchange(w.stuck_cause, {}).empty();
    w.has_ended = true;
    const core::route_snapshot s = w.route->snapshot();
    // A route that failed has said so itself.
    if (s.state != core::route_state::failed)
        log_.write_uncollapsed(core::log_level::info, w.plan.definition.name, "",
                               std::string{core::to_text(s.state)} + (s.cause.empty() ? "" : ": " + s.cause));
    const bool has_lost_lease = w.claim && s.state != core::route_state::completed && (w.is_yielding || w.monitor->is_fenced());
    if (has_lost_lease && !s.abandoned && !w.is_retired && !is_stopping_) {
        if (w.steps_down) w.claim->step_down();
        end_run(w);
        w.standby = {};
    } else if (!w.is_retired || s.abandoned) {
        release_lease(w);
    }
    if (needs_rewind(s) && w.has_ended && !w.is_stopped && !w.replays) {
        w.restart_at = clock::now() + std::chrono::seconds{1};
        restart_due_routes();
    }
    if (s.state == core::route_state::failed && on_route_failed_) on_route_failed_();
    if (w.replays)
        end_replay(w);
    else if (was_stuck && !s.abandoned && !is_stopping_)
        on_ended_late(w);
    look_at_limits();
}

// Without a successor, a route that has failed is restarted like any other.
void supervisor::on_ended_late(watched& w) {
    if (w.successor) {
        log_.write_uncollapsed(core::log_level::info, w.name(), "", "is no longer stuck, and starts again");
        replace(w, *w.successor);
        start_all({&w});
    } else if (w.is_retired && !is_replacing_) {
        forget(w);
    }
}

void supervisor::replace(watched& w, deployed_route next) {
    if (!have_same_lease(w, next)) release_lease(w);
    end_run(w);
    static_cast<deployed_route&>(w) = std::move(next);
}

// Some thread of it may never come back.
bool supervisor::is_abandoned(const watched& w) { return !w.stuck_cause.empty() || (w.route && w.route->snapshot().abandoned); }

// Prepares an ended route for another run, and keeps its counters.
void supervisor::end_run(watched& w) {
    if (w.route) add_counters(w.route->snapshot(), w.earlier);
    w.earlier.since = std::chrono::system_clock::now();
    w.route.reset();
    w.restart_at.reset();
    w.blocked.clear();
    w.overdue_cause.clear();
    w.successor.reset();
    w.limit = clock::time_point::max();
    w.has_ended = w.is_stopped = w.is_retired = w.is_yielding = w.steps_down = false;
}

void supervisor::restart_after(const std::string& route, std::chrono::milliseconds delay) {
    find(route).value()->restart_at = clock::now() + delay;
    restart_due_routes();
}

void supervisor::restart_due_routes() {
    if (is_stopping_) return;
    const clock::time_point now = clock::now();
    clock::time_point next = clock::time_point::max();
    std::vector<watched*> due;
    for (const auto& route : routes_) {
        if (!route->restart_at || route->is_retired) continue;
        const bool is_busy = !route->has_ended || replay_that_runs(*route) != nullptr;
        if (is_busy || *route->restart_at > now)
            next = std::min(next, std::max<clock::time_point>(*route->restart_at, now + std::chrono::milliseconds{50}));
        else
            due.push_back(route.get());
    }
    for (watched* route : due) {
        end_run(*route);
        ++route->earlier.counts["restarts"];
    }
    if (!due.empty()) start_all(due);
    if (next == clock::time_point::max()) return;
    restart_timer_.expires_at(next);
    restart_timer_.async_wait([this](const boost::system::error_code& cancelled) {
        if (!cancelled) restart_due_routes();
    });
}

// The timing of a fence does not depend on this: a route checks its term itself before each read.
void supervisor::watch_leases() {
    bool has_claims = false;
    for (const auto& w : routes_) {
        has_claims |= w->claim != nullptr;
        if (w->claim && !w->has_ended) w->route ? yield_if_unleased(*w) : start_if_leased(*w);
    }
    if (!has_claims) return;
    lease_timer_.expires_after(std::chrono::milliseconds{50});
    lease_timer_.async_wait([this](const boost::system::error_code& cancelled) {
        if (!cancelled) watch_leases();
    });
}

void supervisor::start_if_leased(watched& w) {
    lease::status now = w.claim->current();
    const watched* const replay = replay_that_runs(w);
    if (now.term && now.term->allows_start()) {
        if (replay && replay->is_alone) return void(w.standby.cause = "waiting for a replay to release the output");
        if (std::string obstacle = start_gate_ ? start_gate_(w, now.term) : ""; !obstacle.empty()) {
            w.standby = {};
            w.standby.cause = std::move(obstacle);
            return;
        }
        log_.write_uncollapsed(core::log_level::info, w.name(), "", "acquired the lease");
        return launch(w, w.types->endpoints, std::move(now.term));
    }
    if (now.cause == w.standby.cause) return;
    const bool was_error = std::exchange(w.standby, now).is_error;
    if (now.is_error && was_error)  // the errors of several members may alternate
        log_.write(core::log_level::warning, w.name(), "", "standby: " + now.cause);
    else
        log_.write_uncollapsed(now.is_error ? core::log_level::warning : core::log_level::info, w.name(), "", "standby: " + now.cause);
}

void supervisor::yield_if_unleased(watched& w) {
    if (!w.monitor->is_losing_lease() && !w.is_yielding) return;
    if (!std::exchange(w.is_yielding, true)) {
        log_.write_uncollapsed(core::log_level::warning, w.name(), "", "stopping before its lease ends: " + w.claim->current().cause);
        if (!w.is_stopped) stop(w);
        look_at_limits();
    }
    w.route->stop();  // wakes a route that waits for a send, so that it notices the fence
}

std::vector<supervisor::contender> supervisor::contenders() const {
    std::vector<contender> out;
    for (const auto& w : routes_) {
        if (!w->claim || !w->leases || w->leases->roster == nullptr) continue;
        const lease::status now = w->claim->current();
        const bool has_lease = now.term && !now.term->is_over();
        const bool is_paused_here_only = w->starts_paused && !lasting_pauses_.contains(w->name());
        const bool is_busy = is_stopping_ || is_replacing_ || w->has_ended || w->plan.definition.drain || replay_that_runs(*w) != nullptr;
        const bool is_working = w->route && (w->steps_down || w->starts_paused || w->route->current_state() == core::route_state::running);
        const bool is_ready = has_lease ? is_working : !w->route && now.is_usable() && !now.is_error;
        out.push_back({w.get(), w->claim.get(), has_lease, is_ready && !is_busy && !is_paused_here_only});
    }
    return out;
}

void supervisor::hand_over(const std::string& route) {
    watched& w = *find(route).value();
    if (w.is_stopped) return;
    log_.write_uncollapsed(core::log_level::info, route, "", "handing over to a host with fewer routes");
    w.is_yielding = w.steps_down = true;
    ++w.earlier.counts["handovers"];
    stop(w);
    look_at_limits();
}

void supervisor::release_lease(watched& w) {
    if (!w.claim) return;
    std::erase_if(released_leases_, [](const auto& one) { return one->is_released(); });
    const bool may_still_write = is_abandoned(w);
    may_still_write ? w.claim->let_expire() : w.claim->release();
    released_leases_.push_back(std::move(w.claim));
}

// A lease that is handed back lets another host take over at once. One that is not expires.
void supervisor::wait_for_released_leases() {
    for (const auto& w : routes_) release_lease(*w);
    const clock::time_point limit = clock::now() + std::chrono::seconds{3};
    while (!std::ranges::all_of(released_leases_, &lease::is_released) && clock::now() < limit)
        std::this_thread::sleep_for(std::chrono::milliseconds{5});
}

std::vector<const deployed_route*> supervisor::deployed() const {
    std::vector<const deployed_route*> out;
    for (const auto& w : routes_)
        if (!w->replays) out.push_back(w->successor ? &*w->successor : w.get());
    return out;
}

void supervisor::retire(const std::string& route, bool drains) {
    watched& w = *find(route).value();
    is_replacing_ = true;
    w.is_retired = true;
    w.successor.reset();
    if (w.monitor && !drains) w.monitor->skip_drain();
    if (!w.is_stopped) stop(w);
    stop_replay(route);
}

bool supervisor::has_ended(const std::string& route) const {
    const watched& w = *find(route).value();
    return w.has_ended && !replay_that_runs(w);
}

void supervisor::deploy(const std::vector<deployed_route>& incoming, const std::set<std::string>& completed) {
    std::vector<watched*> starting;
    for (const deployed_route& route : incoming) {
        const auto found = find(route.name());
        if (found && !(*found)->is_retired) continue;
        watched& w = found ? **found : *routes_.emplace_back(std::make_unique<watched>());
        if (is_abandoned(w)) {
            w.is_retired = false;
            if (!completed.contains(route.name())) w.successor = route;
            continue;
        }
        replace(w, route);
        w.has_ended = w.has_completed = completed.contains(route.name());
        w.has_ended ? release_lease(w) : starting.push_back(&w);
    }
    start_all(starting);
}

void supervisor::forget_retired() {
    for (const auto& w : routes_)
        if (w->is_retired) release_lease(*w);
    std::erase_if(routes_, [](const auto& w) { return w->is_retired && !is_abandoned(*w); });
    is_replacing_ = false;
}

bool supervisor::update_memory(const config::planned_route& planned) {
    const auto found = find(planned.definition.name);
    if (!found) return true;
    watched& w = **found;
    config::planned_route& plan = w.successor ? w.successor->plan : w.plan;
    plan.memory_limit = planned.memory_limit;
    plan.definition.byte_share = planned.definition.byte_share;
    if (!w.route || w.has_ended) return true;
    w.monitor->set_byte_share(plan.definition.byte_share);
    return w.buffer_budget / 2 <= in_flight_limit(plan.definition);
}

std::uint64_t supervisor::resident_bytes() const {
    std::uint64_t bytes = resident_bytes_of("self");
    for (const auto& w : routes_)
        if (w->route) bytes += w->route->resident_bytes();
    return bytes;
}

void supervisor::defer_stop(bool defers) {
    defers_stop_ = defers;
    if (!defers && std::exchange(has_deferred_stop_, false)) stop_all();
}

void supervisor::wait_for_signal() {
    signals_.async_wait([this](const boost::system::error_code& failed, int number) {
        if (!failed) on_signal(number);
    });
}

void supervisor::on_signal(int number) {
    const std::string name = number == SIGINT ? "SIGINT" : "SIGTERM";
    if (!asked_to_stop_) {
        asked_to_stop_ = clock::now();
        log_.write(core::log_level::info, "", "", name + ": stopping" + (is_stopping_ ? " already; another signal exits immediately" : ""));
        if (!is_stopping_) stop_all();
    } else if (clock::now() - *asked_to_stop_ >= together) {
        log_.write(core::log_level::warning, "", "", "second signal: exiting immediately");
        leave_();
    }
    wait_for_signal();
}

void supervisor::stop_all() {
    if (defers_stop_) return void(has_deferred_stop_ = true);
    is_stopping_ = true;
    if (on_stopping_) on_stopping_();
    for (const auto& w : routes_) stop(*w);
    look_at_limits();
}

void supervisor::stop(watched& w) {
    if (!w.stuck_cause.empty()) w.route->stop();
    if (w.has_ended) return;
    if (!w.route) {  // a replay that waits for its turn, or a standby
        w.has_ended = true;
        if (!w.is_retired) release_lease(w);
        tell_end_of_replay(w);
        return;
    }
    w.is_stopped = true;
    w.limit = clock::now() + w.plan.definition.shutdown_timeout + grace;
    w.route->stop();
}

void supervisor::set_blocked(const std::string& name, const std::string& cause) {
    for (const auto& w : routes_) {
        if (w->plan.definition.name != name || !w->route || w->has_ended) continue;
        w->blocked = cause;
        w->route->set_blocked(cause);
        w->blocked_warning_at = clock::now() + std::chrono::seconds{1};  // a busy machine causes shorter stalls
    }
    look_at_limits();
}

void supervisor::look_at_limits() {
    const clock::time_point now = clock::now();
    if (!is_stopping_) {
        const bool is_stuck = only_blocked_drains_are_left();
        for (const auto& w : routes_) {
            if (w->has_ended || w->is_stopped) continue;
            if (!is_stuck) {
                w->limit = clock::time_point::max();
            } else if (w->limit == clock::time_point::max() || progress_of(*w->route) != w->progress_at_limit) {
                w->progress_at_limit = progress_of(*w->route);  // the slow calls of several workers overlap, and look like one
                w->limit = now + w->plan.definition.shutdown_timeout;
            }
        }
    }
    clock::time_point next = clock::time_point::max();
    for (const auto& w : routes_) {
        if (w->has_ended) continue;
        const clock::time_point deadline = deadline_of(*w);
        if (w->blocked_warning_at && std::min(*w->blocked_warning_at, deadline) <= now) {
            w->blocked_warning_at.reset();
            if (!w->blocked.empty()) log_.write(core::log_level::warning, w->name(), "", w->blocked);
        }
        next = std::min({next, deadline, w->blocked_warning_at.value_or(deadline)});
    }
    if (next <= now) return give_up(now);
    timer_.cancel();
    if (next == clock::time_point::max()) return;
    timer_.expires_at(next);
    timer_.async_wait([this](const boost::system::error_code& failed) {
        if (!failed) look_at_limits();
    });
}

// Routes that stop together compete for the processors, so none counts as stuck while they are still closing endpoints.
supervisor::clock::time_point supervisor::deadline_of(const watched& w) const {
    const clock::time_point standstill = last_close_ + w.plan.definition.shutdown_timeout / 5 + grace;
    return std::max(w.limit, standstill);
}

// The threads of a stuck route cannot be taken back, so the process cannot end in order while there is one.
void supervisor::give_up(clock::time_point now) {
    for (const auto& w : routes_) {
        if (w->has_ended || deadline_of(*w) > now) continue;
        const bool is_overdue = !w->overdue_cause.empty();
        w->stuck_cause = is_overdue ? w->overdue_cause : w->blocked;
        if (w->stuck_cause.empty()) w->stuck_cause = "did not stop in time";
        w->earlier.since = std::chrono::system_clock::now();
        w->has_ended = true;
        if (w->is_yielding && !w->is_retired) w->successor = static_cast<const deployed_route&>(*w);
        release_lease(*w);
        log_.write_uncollapsed(core::log_level::error, w->name(), "", (is_overdue ? "failed: " : "abandoned: ") + w->stuck_cause);
        if (on_route_failed_) on_route_failed_();
        if (w->replays) tell_end_of_replay(*w);
    }
    look_at_limits();
}

bool supervisor::all_ended() const {
    return std::all_of(routes_.begin(), routes_.end(), [](const auto& w) { return w->has_ended; });
}

bool supervisor::only_blocked_drains_are_left() const {
    return std::all_of(routes_.begin(), routes_.end(),
                       [](const auto& w) { return w->has_ended || (w->plan.definition.drain && !w->blocked.empty()); });
}

route_report supervisor::report_of(const watched& w) {
    route_report out{w.plan.definition.name, {}};
    if (w.route) {
        out.snapshot = w.route->snapshot();
        out.tables = w.monitor->tables();
        if (!w.plan.broken.empty()) out.snapshot.cause = w.plan.broken;
    } else if (w.replays && !w.has_ended) {
        out.snapshot.since = std::chrono::system_clock::now();
    } else if (w.claim && !w.has_ended) {
        out.is_standby = out.snapshot.is_quiet = true;
        out.snapshot.since = w.earlier.since;
        out.snapshot.cause = w.standby.cause;
        out.is_held_elsewhere = w.standby.is_held_elsewhere;
        out.is_uncoordinated = !w.claim->current().is_usable();
    } else {
        out.snapshot.state = w.plan.broken.empty() ? core::route_state::stopped : core::route_state::failed;
        if (w.has_completed) out.snapshot.state = core::route_state::completed;
        out.snapshot.since = w.earlier.since;
        out.snapshot.cause = w.plan.broken;
    }
    if (!w.stuck_cause.empty()) {
        out.snapshot.state = core::route_state::failed;
        out.snapshot.since = w.earlier.since;
        out.snapshot.cause = w.stuck_cause;
        out.snapshot.abandoned = true;
        out.snapshot.limits.clear();
        out.snapshot.is_idle = false;
        out.snapshot.next_try.reset();
    }
    if (w.restart_at) out.snapshot.next_try = std::chrono::system_clock::now() + (*w.restart_at - clock::now());
    out.is_paused_by_operator = w.starts_paused;
    out.has_ended = w.has_ended;
    if (w.plan.has) out.guarantee = w.plan.has->text();
    const bool has_stopped_at_limiter = out.snapshot.counts.contains("returned_by_limiter");
    add_counters(w.earlier, out.snapshot);
    out.returned_earlier = w.earlier.totals.returned;
    add_skipped(w.screen.get(), out);
    if (w.route) w.route->complete(out);
    // An abort returns messages as a matter of course, and they are neither lost nor duplicated. A limiter does so at a stop.
    if (w.plan.definition.requires_exactly_once || has_stopped_at_limiter) out.returned_earlier = out.snapshot.totals.returned;
    return out;
}

route_brief supervisor::brief_of(const watched& w) {
    if (w.route && w.stuck_cause.empty()) return {&w, w.probes.get(), w.route->current_state(), false};
    const route_report full = report_of(w);
    return {&w, w.probes.get(), full.snapshot.state, full.is_standby};
}

std::vector<route_brief> supervisor::briefs() const {
    std::vector<route_brief> out;
    out.reserve(routes_.size());
    for (const auto& w : routes_)
        if (!w->replays) out.push_back(brief_of(*w));
    return out;
}

route_report supervisor::full_report(const route_brief& brief) { return report_of(static_cast<const watched&>(*brief.route)); }

std::vector<route_report> supervisor::reports() const {
    std::vector<route_report> out;
    for (const auto& w : routes_)
        if (!w->replays) out.push_back(report_of(*w));
    return out;
}

}  // namespace mqb::host
