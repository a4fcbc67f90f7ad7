// Restarts routes that have failed, and resumes those that paused because they could not store a dead letter.
#pragma once

#include "host/server/reloads/reloader.hpp"

#include <map>

namespace mqb::host {

enum class failure_action { restart, exit, wait };

// An incident begins when a route fails or pauses itself, and ends when the route has worked for a minute. Each attempt within an incident
// doubles the delay of the next. Nothing is decided during a reload, which handles its own failures, or for a route that an operator has paused.
//
// Threads: the supervisor's. The dead-letter store is examined on a thread of its own.
class route_recovery {
public:
    route_recovery(supervisor& routes, const reloader& reloads, failure_action action, state::letter_location letters, line_logger& log);

    // False if the destructor would block.
    [[nodiscard]] bool finish_io() { return !disk_thread_ || wait_for_idle(*disk_thread_); }

private:
    using clock = std::chrono::steady_clock;
    struct incident {
        // Returns the delay, and doubles it for the next attempt.
        std::chrono::seconds take_delay(std::chrono::seconds max_delay);

        std::chrono::seconds delay{1};
        clock::time_point last_trouble, next_resume;
        std::optional<clock::time_point> failed_at;             // until the recovery has been logged
        std::chrono::system_clock::time_point handled_failure;  // the `since` of the last failure that was decided
        bool is_probing = false;
    };

    void schedule_review(std::chrono::milliseconds delay);
    void review();
    void forget_removed_routes(const std::vector<route_brief>& briefs);
    // Once, and again if routes have been added.
    void warn_of_descriptor_limit();
    void on_halted(const config::planned_route& plan, const route_report& report);
    void on_failed(const config::planned_route& plan, const route_report& report);
    void on_store_full(const config::planned_route& plan);
    void on_working(const std::string& route);
    void on_probed(const std::string& route, bool has_space);

    supervisor& routes_;
    const reloader& reloads_;
    const failure_action action_;
    const state::letter_location letters_;
    line_logger& log_;
    std::map<std::string, incident> incidents_;
    std::size_t routes_at_descriptor_warning_ = 0;
    boost::asio::steady_timer timer_;
    std::optional<state::task_thread> disk_thread_;  // the last member, so that it ends first
};

}  // namespace mqb::host
