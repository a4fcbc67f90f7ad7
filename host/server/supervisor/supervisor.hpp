// supervisor: starts routes, waits until all have ended, stops them on a signal, and does what an operator asks meanwhile.
#pragma once

#include "core/route.hpp"
#include "host/config/plan.hpp"
#include "host/runtime/thread_pool.hpp"
#include "host/server/routes/replay.hpp"
#include "host/server/routes/report.hpp"
#include "host/server/routes/route_brief.hpp"
#include "host/server/routes/route_changes.hpp"
#include "host/server/routes/route_monitor.hpp"
#include "host/server/routes/route_run.hpp"
#include "host/server/state/host_state.hpp"
#include "host/state/letter.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace mqb::host {

// Everything runs on the thread that calls run(), which never enters a plugin: so it always answers a signal.
//
// A route that passes its limit without progress is stuck. It is reported as failed and counts as ended, but its run still waits for the
// plugin and may hold files and connections, so it is neither replaced nor destroyed. If that run ends after all, its successor starts.
class supervisor {
public:
    // `leave` ends the process at once, with what has been reported; it does not return. `kept`: what routes keep on disk; null:
    // nothing, and then there are no dead letters. Both outlive it. Without `leases`, exclusive routes run like any other.
    supervisor(std::vector<config::planned_route> plan, const config::known_types& types, core::logger& log, std::function<void()> leave,
               const host_state* kept = nullptr, const std::shared_ptr<const coordinator>& leases = {});
    ~supervisor();
    supervisor(const supervisor&) = delete;
    supervisor& operator=(const supervisor&) = delete;

    // Returns when every route has ended. Calls `leave` where one does not, or on a second SIGTERM or SIGINT
    // that did not come together with the first.
    void run();
    // Stops every route in order, as the first signal does. On the thread of run().
    void stop_all();
    // Of the routes in the plan.
    [[nodiscard]] std::vector<route_report> reports() const;
    [[nodiscard]] std::vector<route_brief> briefs() const;
    [[nodiscard]] static route_report full_report(const route_brief& brief);

    // What follows is for requests that come while run() runs, on its thread: through this context. A failure is a text for people.
    [[nodiscard]] boost::asio::io_context& control() noexcept { return control_; }
    // Of the replays that run, too.
    [[nodiscard]] std::vector<route_report> all_reports() const;
    // Asks the sources of the routes how much waits there; `then` is called once, later, when all have answered or after 200 ms.
    // Reports have what was answered.
    void ask_lags(std::function<void()> then);
    // As core::route::control_input. `done` runs on the supervisor's thread.
    void control_input(const std::string& route, std::string name, std::string request, core::control_callback done);
    // Of a failed route, it cancels the restart.
    [[nodiscard]] core::result<void> pause(const std::string& route);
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
    [[nodiscard]] bool is_stopping() const noexcept { return is_stopping_; }
    void on_stopping(std::function<void()> notify) { on_stopping_ = std::move(notify); }
    void on_route_failed(std::function<void()> notify) { on_route_failed_ = std::move(notify); }

    // For reloads. The pointers are valid until the routes are replaced or forgotten.
    [[nodiscard]] std::vector<const deployed_route*> deployed() const;
    [[nodiscard]] route_report report(const std::string& route) const { return report_of(*find(route).value()); }
    // Stops the route and its replay. It keeps its lease until it is forgotten.
    void retire(const std::string& route, bool drains);
    [[nodiscard]] bool is_retired(const std::string& route) const { return find(route).value()->is_retired; }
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

    // For deployments. A contender is an exclusive route under a coordinator that balances; its pointers are valid for this event.
    struct contender {
        const deployed_route* route = nullptr;
        lease* claim = nullptr;
        bool has_lease = false;
        bool can_change = false;  // it could be handed over now, or taken over
    };
    [[nodiscard]] std::vector<contender> contenders() const;
    // Stops a contender in order, and then gives up its lease.
    void hand_over(const std::string& route);
    // Like pause() or resume(), and also for a route of that name that starts later.
    [[nodiscard]] core::result<void> set_lasting_pause(const std::string& route, bool is_paused);
    // Says why a route that has its lease must not start yet. It is asked until it returns an empty string.
    using start_gate = std::function<std::string(const deployed_route&, const std::shared_ptr<const lease_term>&)>;
    void set_start_gate(start_gate gate) { start_gate_ = std::move(gate); }

private:
    using clock = std::chrono::steady_clock;
    struct watched : deployed_route {
        core::CustomEndpointFactory endpoints;  // of a replay: the host's, plus its source of dead letters
        std::unique_ptr<route_run> route;       // null: never started
        bool has_ended = false;
        std::string blocked;                                 // "blocked in PLUGIN.FUNCTION"
        clock::time_point limit = clock::time_point::max();  // after which it is given up
        bool is_stopped = false;                             // and the limit stays
        std::optional<clock::time_point> blocked_warning_at;
        bool is_retired = false;
        bool has_completed = false;  // in a run before a rollback
        bool starts_paused = false;  // an operator has paused it
        std::shared_ptr<route_probes> probes = std::make_shared<route_probes>();
        std::shared_ptr<route_monitor> monitor;       // of `route`
        core::route_snapshot earlier;                 // the sum of its earlier runs; `since` is when the last one ended
        std::optional<clock::time_point> restart_at;  // set only while it is failed
        std::uint64_t progress_at_limit = 0;          // of a blocked drain, when its limit was set
        std::string overdue_cause;                    // as its run has reported it
        std::string stuck_cause;                      // empty unless it is stuck
        std::optional<deployed_route> successor;      // only while it is stuck
        std::uint64_t buffer_budget = 0;              // with which `route` was started
        // Of an exclusive route only:
        std::unique_ptr<lease> claim;
        bool is_yielding = false;  // it is stopping, and will then stand by
        bool steps_down = false;   // it yields for a handover, not because its lease is running out
        lease::status standby;     // as last logged
        // Of a replay only:
        watched* replays = nullptr;  // the route that it copies
        std::string origin;          // the route whose letters they are
        bool is_alone = false;       // that one is paused meanwhile
        bool resumes = false;        // and goes on afterwards
        clock::time_point asked;
        std::shared_ptr<replay_screen> screen;
        std::optional<replay_order> order;  // if that route is isolated
        std::function<void(const route_report&)> on_ended;
    };

    void start_all(const std::vector<watched*>& routes);
    void start(watched& w);
    void launch(watched& w, const core::CustomEndpointFactory& endpoints, std::shared_ptr<const lease_term> term = {});
    void tell_guarantee(const watched& w);
    void on_ended(watched& w);
    [[nodiscard]] stop_hooks stop_hooks_for(watched& w);
    void on_ended_late(watched& w);
    void replace(watched& w, deployed_route next);
    [[nodiscard]] static bool is_abandoned(const watched& w);
    [[nodiscard]] clock::time_point deadline_of(const watched& w) const;
    static void end_run(watched& w);
    void restart_due_routes();
    void watch_forwarders();
    void watch_leases();
    void start_if_leased(watched& w);
    void yield_if_unleased(watched& w);
    void release_lease(watched& w);
    void wait_for_released_leases();
    void on_signal(int number);
    void wait_for_signal();
    void stop(watched& w);
    void set_blocked(const std::string& name, const std::string& cause);
    // Gives routes that only wait for a plugin a limit, takes it away again, and waits for the next one.
    void look_at_limits();
    void give_up(clock::time_point now);
    [[nodiscard]] bool all_ended() const;
    [[nodiscard]] bool only_blocked_drains_are_left() const;
    [[nodiscard]] static route_brief brief_of(const watched& w);
    [[nodiscard]] static route_report report_of(const watched& w);

    // supervisor_requests.cpp
    [[nodiscard]] core::result<watched*> find(const std::string& route) const;
    [[nodiscard]] core::result<watched*> find_living(const std::string& route) const;
    [[nodiscard]] core::result<void> restart_now(watched& failed);
    [[nodiscard]] watched* replay_that_runs(const watched& of) const;
    void start_replay_when_quiet(watched& w);
    void stop_replay_if_locked_out(const std::string& route);
    void end_replay(watched& w);
    void tell_end_of_replay(watched& w);
    void forget(const watched& w);

    core::logger& log_;
    std::function<void()> leave_;
    const host_state* kept_;
    boost::asio::io_context control_;
    boost::asio::signal_set signals_{control_};
    boost::asio::steady_timer timer_{control_};
    boost::asio::steady_timer lease_timer_{control_};
    boost::asio::steady_timer restart_timer_{control_};
    boost::asio::steady_timer forwarder_timer_{control_};
    bool is_stopping_ = false;
    bool keeps_running_ = false;
    bool defers_stop_ = false, has_deferred_stop_ = false;
    std::function<void()> on_stopping_, on_route_failed_;
    start_gate start_gate_;
    std::set<std::string> lasting_pauses_;
    std::vector<std::function<void()>> lag_waiters_;
    std::vector<std::unique_ptr<lease>> released_leases_;  // until they have been handed back
    std::optional<clock::time_point> asked_to_stop_;       // by the first SIGTERM or SIGINT
    bool is_replacing_ = false;                            // from retire() to forget_retired()
    clock::time_point last_close_;                         // by any route that is stopping
    std::vector<std::unique_ptr<watched>> routes_;
    std::shared_ptr<std::atomic<std::size_t>> unconnected_routes_;  // see route_environment; set only while routes start together
    thread_pool pool_;
};

}  // namespace mqb::host
