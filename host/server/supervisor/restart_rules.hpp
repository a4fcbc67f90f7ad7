// Decides which ended routes run again: failed ones, and the forwarders of disk buffers.
#pragma once

#include "host/server/supervisor/route_table.hpp"

namespace mqb::host {

// Its target has lost commits, and an input goes back only when it starts.
[[nodiscard]] bool needs_rewind(const core::route_snapshot& run);
// Such a route has ended, but keeps the host running.
[[nodiscard]] bool awaits_rewind(const watched_route& route);
// Why an operator cannot restart a failed route, or an empty string.
[[nodiscard]] std::string restart_refusal(const watched_route& route);

struct due_restarts {
    std::vector<watched_route*> routes;  // prepared for their next run
    steady_time next = no_deadline;      // when to look again
};
// A restart waits until the failed run and its replay have ended. A route that a reload has retired is not restarted.
[[nodiscard]] due_restarts take_due_restarts(const route_table& routes, steady_time now);

// A draining forwarder ends after its feeder. If it fails, the feeder is stopped, which would wait for ever at a full buffer.
class draining_pair {
public:
    // None unless `forwarder` is a draining forwarder whose feeder is deployed. No route is over for good while `is_reloading`.
    [[nodiscard]] static std::optional<draining_pair> of(watched_route& forwarder, const route_table& routes, bool is_reloading);

    [[nodiscard]] watched_route& feeder() const noexcept { return feeder_; }
    // The forwarder has completed, but the feeder was restarted or reloaded.
    [[nodiscard]] bool needs_forwarder_again() const;
    [[nodiscard]] bool may_forwarder_end() const { return is_over(feeder_) && forwarder_.run.is_active(); }
    [[nodiscard]] bool must_stop_feeder() const;
    [[nodiscard]] bool is_over() const { return is_over(feeder_) && is_over(forwarder_); }

private:
    draining_pair(watched_route& feeder, watched_route& forwarder, bool is_reloading)
        : feeder_(feeder), forwarder_(forwarder), is_reloading_(is_reloading) {}
    [[nodiscard]] bool is_over(const watched_route& route) const { return route.run.has_ended && !route.run.restart_at && !is_reloading_; }

    watched_route& feeder_;
    watched_route& forwarder_;
    bool is_reloading_;
};

}  // namespace mqb::host
