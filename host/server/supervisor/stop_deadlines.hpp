// Decides how long the host waits for a run that does not end.
#pragma once

#include "host/server/supervisor/route_table.hpp"

namespace mqb::host {

// A run has a deadline in two cases. After it was asked to stop, it has its shutdown timeout, which only its own progress extends.
// And while every run that is left is a drain that a plugin blocks, each has that timeout from its latest progress.
// A run that passes its deadline is stuck, as run_state describes.
class stop_deadlines {
public:
    explicit stop_deadlines(core::logger& log) : log_(log) {}

    static void on_stop_requested(watched_route& route, steady_time now);
    // The run is still delivering.
    void on_stop_extended(watched_route& route, steady_time now) const;
    void on_endpoint_closed(const watched_route& route, steady_time now);
    // The run has passed a time limit of its own.
    static void on_overdue(watched_route& route, std::string cause, steady_time now);
    // An empty `cause`: the plugin's call has returned.
    static void on_blocked(watched_route& route, const std::string& cause, steady_time now);

    // Sets and clears the deadlines of blocked drains, and warns of blocked routes. Returns when to review again; if that is not
    // after `now`, a run has passed its deadline.
    [[nodiscard]] steady_time review(const route_table& routes, bool is_host_stopping, steady_time now) const;
    // Marks the run as stuck if it has passed its deadline, and returns whether it did so.
    [[nodiscard]] bool give_up_if_late(watched_route& route, steady_time now) const;

private:
    [[nodiscard]] steady_time deadline_of(const watched_route& route) const;

    core::logger& log_;
    steady_time last_close_;  // by any route that is stopping
};

}  // namespace mqb::host
