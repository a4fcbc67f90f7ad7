// Samples every route for its health_tracker, on a timer of its own.
#pragma once

#include "host/server/admin/letter_queries.hpp"
#include "host/server/health/health_tracker.hpp"
#include "host/server/supervisor/supervisor.hpp"

#include <map>

namespace mqb::host::admin {

// It reads what the routes publish anyway, so it wakes no route and asks no source. It reads the store only while messages may wait there.
// Threads: the supervisor's.
class health_survey {
public:
    health_survey(supervisor& routes, letter_queries& letters);

    // Sets `health` in current reports of the routes and their replays.
    void add_verdicts(std::vector<route_report>& reports) const;

private:
    struct followed_route {
        health_tracker tracker;
        // At the last sample.
        double seconds = 0;
        std::uint64_t postponed = 0;
    };

    void schedule();
    void sample_routes();
    void note_stored(const std::vector<state::waiting_usage>& stored);

    supervisor& routes_;
    letter_queries& letters_;
    boost::asio::steady_timer timer_;
    std::map<std::string, followed_route> followed_;  // by name
    int store_reads_due_ = 0;
};

}  // namespace mqb::host::admin
