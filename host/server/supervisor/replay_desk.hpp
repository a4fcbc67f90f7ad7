// Admits replays of dead letters, and lends them the output of their route.
#pragma once

#include "host/server/supervisor/route_table.hpp"

namespace mqb::host {

// The dead letters of a route have one replay at a time, and so has the route that sends them. If an endpoint allows only one writer,
// the route is paused before its replay starts, and is resumed when that ends, unless an operator has paused it.
class replay_desk {
public:
    enum class turn { start, wait, failed };

    // `kept` may be null, and then every replay is refused.
    replay_desk(route_table& routes, const host_state* kept, core::logger& log) : routes_(routes), kept_(kept), log_(log) {}

    // Adds a replay to the table, without starting it.
    [[nodiscard]] core::result<watched_route*> admit(const std::string& name, replay_options options, bool is_host_stopping,
                                                     std::function<void(const route_report&)> on_ended);
    // Whether an admitted replay can start. One that has failed has been finished and removed.
    [[nodiscard]] turn take_turn(watched_route& replay, steady_time now);
    // The running replay that has borrowed the output of this route and has not been stopped, or null.
    [[nodiscard]] watched_route* borrower_of(const std::string& name) const;
    // Returns true if the replay waits for a lock of its paused route. The caller then stops it.
    [[nodiscard]] bool fail_if_locked_out(watched_route& replay) const;
    // Gives the output back and reports the end, once. Does nothing unless `route` is a replay.
    static void finish(watched_route& route);

private:
    void fail(watched_route& replay, std::string cause) const;

    route_table& routes_;
    const host_state* kept_;
    core::logger& log_;
};

}  // namespace mqb::host
