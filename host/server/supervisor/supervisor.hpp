// supervisor: starts routes, waits until all have ended, stops them on a signal, and does what an operator asks meanwhile.
#pragma once

#include "host/server/supervisor/host_stop.hpp"
#include "host/server/supervisor/lag_survey.hpp"
#include "host/server/supervisor/lease_keeper.hpp"
#include "host/server/supervisor/operator_pauses.hpp"
#include "host/server/supervisor/replay_desk.hpp"
#include "host/server/supervisor/run_factory.hpp"
#include "host/server/supervisor/stop_deadlines.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>

#include <chrono>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace mqb::host {

// Everything runs on the thread that calls run(), which never enters a plugin: so it always answers a signal.
// Its parts decide; it has the timers, and starts and stops the runs.
class supervisor {
public:
    // `leave` ends the process at once, with what has been reported; it does not return. `kept`: what routes keep on disk; null:
    // nothing, and then there are no dead letters. Both outlive it. Without `leases`, exclusive routes run like any other.
    supervisor(std::vector<config::planned_route> plan, const config::known_types& types, core::logger& log, std::function<void()> leave,
               const host_state* kept = nullptr, const std::shared_ptr<const coordinator>& leases = {});
    supervisor(const supervisor&) = delete;
    supervisor& operator=(const supervisor&) = delete;

    // Returns when every route has ended. Calls `leave` where one does not, or on a second SIGTERM or SIGINT
    // that did not come together with the first.
    void run();
    // Stops every route in order, as the first signal does. On the thread of run().
    void stop_all();
    // Of the routes in the plan.
    [[nodiscard]] std::vector<route_report> reports() const { return routes_.reports(); }
    [[nodiscard]] std::vector<route_brief> briefs() const { return routes_.briefs(); }
    [[nodiscard]] static route_report full_report(const route_brief& brief);

    // What follows is for requests that come while run() runs, on its thread: through this context. A failure is a text for people.
    [[nodiscard]] boost::asio::io_context& control() noexcept { return control_; }
    // Of the replays that run, too.
    [[nodiscard]] std::vector<route_report> all_reports() const { return routes_.all_reports(); }
    // Asks the sources of the routes how much waits there; `then` is called once, later, when all have answered or after 200 ms.
    // Reports have what was answered.
    void ask_lags(std::function<void()> then) { lags_.ask(std::move(then)); }
    // As core::route::control_input. `done` runs on the supervisor's thread.
    void control_input(const std::string& route, std::string name, std::string request, core::control_callback done);
    // Of a failed route, it cancels the restart.
    [[nodiscard]] core::result<void> pause(const std::string& route) { return pauses_.pause(route); }
    // It also restarts a failed route.
    [[nodiscard]] core::result<void> resume(const std::string& route);
    // Until then the route counts as ended, so it does not keep the host running.
    void restart_after(const std::string& route, std::chrono::milliseconds delay);
    // Sends the dead letters of a route through it again. A route whose output must be written by one alone is paused for
    // that time. `on_ended` is called once, later.
    [[nodiscard]] core::result<void> replay(const std::string& route, replay_options options,
                                            std::function<void(const route_report&)> on_ended);
    void stop_replay(const std::string& route);
    [[nodiscard]] core::result<std::shared_ptr<route_probes>> probes_of(const std::string& route) const;
    // Of this process and those of isolated routes.
    [[nodiscard]] std::uint64_t resident_bytes() const;
    [[nodiscard]] bool is_stopping() const noexcept { return stop_.has_begun(); }
    void on_stopping(std::function<void()> notify) { on_stopping_ = std::move(notify); }
    void on_route_failed(std::function<void()> notify) { on_route_failed_ = std::move(notify); }

    // For reloads. The pointers are valid until the routes are replaced or forgotten.
    [[nodiscard]] std::vector<const deployed_route*> deployed() const { return routes_.deployed(); }
    [[nodiscard]] route_report report(const std::string& route) const { return routes_.at(route).report(); }
    // Stops the route and its replay. It keeps its lease until it is forgotten.
    void retire(const std::string& route, bool drains);
    [[nodiscard]] bool is_retired(const std::string& route) const { return routes_.at(route).run.is_retired; }
    // The route and its replay have ended, or are stuck.
    [[nodiscard]] bool has_ended(const std::string& route) const;
    // Starts these routes, in place of retired ones with the same names. Those in `completed` are listed but not run.
    void deploy(const std::vector<deployed_route>& incoming, const std::set<std::string>& completed);
    void forget_retired();
    // Gives a deployed route the memory that `planned` has, without a restart. Returns false if its endpoints keep buffers that were
    // sized for more than twice as much.
    [[nodiscard]] bool update_memory(const config::planned_route& planned);
    // While this is set, stop_all() is postponed.
    void defer_stop(bool defers);
    // While this is set, run() does not return merely because all routes have ended.
    void keep_running(bool keeps) noexcept { keeps_running_ = keeps; }

    // For deployments.
    [[nodiscard]] std::vector<lease_contender> contenders() const;
    // Stops a contender in order, and then gives up its lease.
    void hand_over(const std::string& route);
    // Like pause() or resume(), and also for a route of that name that starts later.
    [[nodiscard]] core::result<void> set_lasting_pause(const std::string& route, bool is_paused);
    void set_start_gate(lease_keeper::start_gate gate) { leases_.set_start_gate(std::move(gate)); }

private:
    void start_all(const std::vector<watched_route*>& routes);
    void start(watched_route& route);
    void launch(watched_route& route, std::shared_ptr<const lease_term> term = {});
    [[nodiscard]] stop_hooks stop_hooks_for(watched_route& route);
    void stop(watched_route& route);
    void on_ended(watched_route& route);
    void on_ended_late(watched_route& route);
    void replace(watched_route& route, deployed_route next);

    // Each of these sets a timer to call itself again, while it has something to wait for.
    void watch_deadlines();
    void watch_restarts();
    void watch_forwarders();
    void watch_leases();
    void start_replay_when_quiet(watched_route& replay);
    void stop_replay_if_locked_out(const std::string& name);

    void wait_for_signal();
    void on_blocked(const std::string& name, const std::string& cause);

    core::logger& log_;
    std::function<void()> leave_, on_stopping_, on_route_failed_;
    boost::asio::io_context control_;
    boost::asio::signal_set signals_{control_};
    boost::asio::steady_timer deadline_timer_{control_}, lease_timer_{control_}, restart_timer_{control_}, forwarder_timer_{control_};
    bool keeps_running_ = false;
    bool is_replacing_ = false;  // from retire() to forget_retired()
    route_table routes_;
    host_stop stop_{log_};
    stop_deadlines deadlines_{log_};
    lease_keeper leases_{log_};
    operator_pauses pauses_{routes_};
    lag_survey lags_{control_, routes_};
    replay_desk replays_;
    run_factory runs_;  // last, so that its threads end first
};

}  // namespace mqb::host
