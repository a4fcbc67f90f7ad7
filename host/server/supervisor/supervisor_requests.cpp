// supervisor_requests: what an operator asks while routes run.
#include "host/config/near_match.hpp"
#include "host/server/routes/replay.hpp"
#include "host/server/supervisor/supervisor.hpp"

#include <boost/asio/post.hpp>

#include <algorithm>
#include <utility>

namespace mqb::host {

namespace {

using core::failure;
using core::result;
using core::status;

// How long a replay waits at most until the route that it takes the output from writes nothing more.
constexpr auto most_quiet = std::chrono::seconds{5};
// How long a status waits for the sources.
constexpr auto most_asking = std::chrono::milliseconds{200};
constexpr auto look_again = std::chrono::milliseconds{10};

failure refusal(std::string text) { return {status::rejected, std::move(text)}; }

std::string in_quotes(const std::string& name) { return "route \"" + name + '"'; }

}  // namespace

std::vector<route_report> supervisor::all_reports() const {
    std::vector<route_report> out;
    for (const auto& w : routes_)
        if (!w->replays || !w->has_ended) out.push_back(report_of(*w));
    return out;
}

// Concurrent callers share one round of questions.
void supervisor::ask_lags(std::function<void()> then) {
    lag_waiters_.push_back(std::move(then));
    if (lag_waiters_.size() > 1) return;
    struct asking {
        asking(boost::asio::io_context& in, std::function<void()> next) : limit(in, most_asking), tell(std::move(next)) {}
        void end() {
            limit.cancel();
            if (const auto once = std::exchange(tell, nullptr)) once();
        }
        boost::asio::steady_timer limit;
        std::function<void()> tell;
        std::size_t open = 1;
    };
    auto all = std::make_shared<asking>(control_, [this] {
        for (const auto& waiter : std::exchange(lag_waiters_, {})) waiter();
    });
    const auto one_less = [all, this] {
        boost::asio::post(control_, [all] {
            if (--all->open == 0) all->end();
        });
    };
    for (const auto& w : routes_) {
        if (!w->route || w->has_ended) continue;
        ++all->open;
        w->route->ask_lag(one_less);
    }
    all->limit.async_wait([all](const boost::system::error_code& failed) {
        if (!failed) all->end();
    });
    one_less();
}

void supervisor::control_input(const std::string& route, std::string name, std::string request, core::control_callback done) {
    const auto found = find_living(route);
    if (!found) return done({status::rejected, found.error().text});
    if (!(*found)->route) return done({});
    (*found)->route->control_input(std::move(name), std::move(request), [this, done](const core::control_outcome& outcome) {
        boost::asio::post(control_, [done, outcome] { done(outcome); });
    });
}

result<supervisor::watched*> supervisor::find(const std::string& route) const {
    for (const auto& w : routes_)
        if (!w->replays && w->name() == route) return w.get();
    std::vector<std::string> names;
    for (const auto& w : routes_)
        if (!w->replays) names.push_back(w->name());
    return refusal("the host has no " + in_quotes(route) + config::did_you_mean(route, names));
}

result<supervisor::watched*> supervisor::find_living(const std::string& route) const {
    const auto found = find(route);
    if (!found) return found;
    // What a status shows decides: `has_ended` follows a little later.
    const core::route_snapshot s = report_of(**found).snapshot;
    if (!(*found)->has_ended && !core::is_final(s.state)) return found;
    return refusal(in_quotes(route) + " has ended: " + std::string{core::to_text(s.state)} + (s.cause.empty() ? "" : ": " + s.cause));
}

supervisor::watched* supervisor::replay_that_runs(const watched& of) const {
    const auto at = std::ranges::find_if(routes_, [&](const auto& w) { return w->replays == &of && !w->has_ended; });
    return at == routes_.end() ? nullptr : at->get();
}

result<void> supervisor::restart_now(watched& failed) {
    const std::string subject = in_quotes(failed.name());
    if (is_stopping_) return refusal("the host is stopping");
    if (failed.is_retired) return refusal(subject + " is being reloaded; try again");
    if (!failed.plan.broken.empty())
        return refusal(subject + " cannot run: " + failed.plan.broken + "; fix that and run `mqbridge reload`");
    if (report_of(failed).snapshot.abandoned)
        return refusal(subject + " is stuck in a plugin; restart the host, or wait until the call returns");
    failed.starts_paused = false;
    restart_after(failed.name(), std::chrono::milliseconds::zero());
    return {};
}

result<void> supervisor::pause(const std::string& route) {
    if (const auto failed = find(route); failed && (*failed)->restart_at) {
        (*failed)->restart_at.reset();
        (*failed)->starts_paused = true;
        return {};
    }
    const auto found = find_living(route);
    if (!found) return found.error();
    (*found)->starts_paused = true;
    if (watched* replay = replay_that_runs(**found); replay && replay->is_alone)
        replay->resumes = false;  // it is paused already, and stays so
    else if ((*found)->route)
        (*found)->route->pause();
    return {};
}

result<void> supervisor::resume(const std::string& route) {
    if (const auto known = find(route); known && report_of(**known).snapshot.state == core::route_state::failed)
        return restart_now(**known);
    const auto found = find_living(route);
    if (!found) return found.error();
    (*found)->starts_paused = false;
    if (watched* replay = replay_that_runs(**found); replay && replay->is_alone)
        replay->resumes = true;  // when the output is its own again
    else if ((*found)->route)
        (*found)->route->resume();
    return {};
}

result<void> supervisor::set_lasting_pause(const std::string& route, bool is_paused) {
    if (const auto found = find(route)) (*found)->starts_paused = is_paused;  // also if it has ended
    if (!is_paused) {
        lasting_pauses_.erase(route);
        return resume(route);
    }
    lasting_pauses_.insert(route);
    return pause(route);
}

result<std::shared_ptr<route_probes>> supervisor::probes_of(const std::string& route) const {
    const auto found = find(route);
    if (!found) return found.error();
    return (*found)->probes;
}

result<void> supervisor::replay(const std::string& route, replay_options options, std::function<void(const route_report&)> on_ended) {
    if (!kept_) return refusal("this host has no dead-letter store");
    if (is_stopping_) return refusal("the host is stopping");
    const auto found = find(route);
    if (!found) return found.error();
    watched& of = **found;
    if (!of.plan.broken.empty()) return refusal(in_quotes(route) + " cannot run: " + of.plan.broken);
    if (of.is_retired) return refusal(in_quotes(route) + " is being reloaded; try again");
    const std::string name = replay_name(route);
    if (std::ranges::any_of(routes_, [&](const auto& w) { return w->plan.definition.name == name && !w->has_ended; }))
        return refusal("a replay of " + in_quotes(route) + " is already running");
    const std::string origin = options.which.route.empty() ? route : options.which.route;
    if (std::ranges::any_of(routes_, [&](const auto& w) { return w->origin == origin && !w->has_ended; }))
        return refusal("a replay of " + in_quotes(origin) + " is already running");
    watched& made = *routes_.emplace_back(std::make_unique<watched>());
    made.origin = origin;
    made.types = of.types;
    made.endpoints = of.types->endpoints;
    const bool is_running = of.route && !of.has_ended;
    if (of.plan.isolated) made.order = replay_order{options, is_running || of.leases != nullptr};
    planned_replay planned = plan_replay(of.plan.definition, std::move(options), is_running || of.leases != nullptr, *kept_,
                                         of.types->middlewares, made.endpoints);
    made.plan.definition = std::move(planned.definition);
    made.screen = std::move(planned.screen);
    made.replays = &of;
    made.asked = clock::now();
    made.on_ended = std::move(on_ended);
    made.is_alone =
        writes_alone(made.plan.definition.output, of.types->endpoints) || writes_alone(made.plan.definition.input, of.types->endpoints);
    made.plan.definition.borrows_output = made.is_alone && is_running;
    if (made.order) made.order->borrows_output = made.plan.definition.borrows_output;
    if (made.is_alone && is_running && of.route->snapshot().state != core::route_state::paused) {
        made.resumes = true;
        of.route->pause();
    }
    start_replay_when_quiet(made);
    stop_replay_if_locked_out(route);
    return {};
}

// The paused route keeps its locks, so a replay that waits for one would never end. A file output reports that wait with this text,
// when it connects or, for a templated path, when it sends.
void supervisor::stop_replay_if_locked_out(const std::string& route) {
    const auto of = find(route);
    watched* replay = of ? replay_that_runs(**of) : nullptr;
    if (!replay || !replay->plan.definition.borrows_output || replay->is_stopped) return;
    if (const std::string cause = report_of(*replay).snapshot.cause; cause.find("is open in another publisher") != std::string::npos) {
        replay->plan.broken = cause + "; stop the host and replay with the route file";
        log_.write(core::log_level::error, replay->plan.definition.name, "", "failed: " + replay->plan.broken);
        stop(*replay);
        return look_at_limits();
    }
    auto timer = std::make_shared<boost::asio::steady_timer>(control_, 10 * look_again);
    timer->async_wait([this, route, timer](const boost::system::error_code& failed) {
        if (!failed) stop_replay_if_locked_out(route);
    });
}

void supervisor::start_replay_when_quiet(watched& w) {
    const watched& of = *w.replays;
    if (!w.is_alone || of.has_ended || report_of(of).snapshot.is_quiet) return launch(w, w.endpoints);
    if (clock::now() - w.asked > most_quiet) {
        w.plan.broken = in_quotes(of.plan.definition.name) +
                        " still has messages in flight to an output that allows only one writer; try again later, "
                        "or stop the host and replay with the route file";
        w.has_ended = true;
        log_.write(core::log_level::error, w.plan.definition.name, "", "failed: " + w.plan.broken);
        tell_end_of_replay(w);
        return forget(w);
    }
    auto timer = std::make_shared<boost::asio::steady_timer>(control_, look_again);
    timer->async_wait([this, &w, timer](const boost::system::error_code& failed) {
        if (failed) return;
        w.has_ended ? forget(w) : start_replay_when_quiet(w);
    });
}

void supervisor::stop_replay(const std::string& route) {
    const auto found = find(route);
    watched* replay = found ? replay_that_runs(**found) : nullptr;
    if (replay) stop(*replay);
    look_at_limits();
}

void supervisor::tell_end_of_replay(watched& w) {
    if (w.resumes && w.replays->route && !w.replays->has_ended) w.replays->route->resume();
    w.resumes = false;
    if (const auto tell = std::exchange(w.on_ended, {})) tell(report_of(w));
}

// What never came back from a plugin may still come back to it.
void supervisor::end_replay(watched& w) {
    tell_end_of_replay(w);
    if (is_abandoned(w)) return;
    forget(w);
}

void supervisor::forget(const watched& w) {
    std::erase_if(routes_, [&](const auto& each) { return each.get() == &w; });
}

}  // namespace mqb::host
