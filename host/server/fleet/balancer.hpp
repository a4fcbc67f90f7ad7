// Shares the exclusive routes evenly among the hosts on the coordinator's roster.
#pragma once

#include "host/server/fleet/background_calls.hpp"
#include "host/server/fleet/shares.hpp"
#include "host/server/supervisor/supervisor.hpp"

namespace mqb::host {

// In each round it publishes this host's note, and derives the transfers from all notes. Only a lease lets a route run, so a wrong
// transfer costs time but no safety. A holder acts after several rounds, by when the other standbys have learnt to leave the route to
// its next host. They do so for a few rounds only. On the supervisor's thread.
class route_balancer {
public:
    route_balancer(supervisor& routes, core::logger& log, std::function<bool()> can_take_routes);
    // Leaves the roster.
    [[nodiscard]] bool finish_io();

private:
    void schedule(std::chrono::milliseconds delay);
    void begin_round();
    [[nodiscard]] host_note note_of(const std::vector<lease_contender>& contenders);
    void follow(const route_transfers& transfers);
    // These two block.
    [[nodiscard]] core::result<route_transfers> exchange_notes(const std::shared_ptr<const coordinator>& leases, const host_note& own);
    void leave();

    supervisor& routes_;
    core::logger& log_;
    const std::function<bool()> can_take_routes_;
    const std::string id_;
    std::map<std::string, int> rounds_in_excess_, rounds_unheld_;  // consecutive, by route
    std::set<std::string> explained_;                              // the log has said why they are not moved
    boost::asio::steady_timer timer_;
    std::shared_ptr<const coordinator> joined_;  // this and claim_ belong to the thread of calls_
    mqb_claim claim_{};
    background_calls calls_;
};

}  // namespace mqb::host
