// Decides when an exclusive route may start, when it must yield, and how its lease is given back.
#pragma once

#include "host/server/supervisor/watched_route.hpp"

#include <vector>

namespace mqb::host {

// An exclusive route under a coordinator that balances. Its pointers are valid for the current event.
struct lease_contender {
    const deployed_route* route = nullptr;
    lease* claim = nullptr;
    bool has_lease = false;
    bool can_change = false;  // it could be handed over now, or taken over
};

// An exclusive route stands by, runs within one term of its lease, yields, and stands by again. A lease is handed back only if no thread
// of the route can still write; otherwise it expires. The timing of a fence does not depend on this class: a route checks its term
// itself before each read.
class lease_keeper {
public:
    // Says why a route that has its lease must not start yet. It is asked until it returns an empty string.
    using start_gate = std::function<std::string(const deployed_route&, const std::shared_ptr<const lease_term>&)>;

    explicit lease_keeper(core::logger& log) : log_(log) {}
    void set_start_gate(start_gate gate) { start_gate_ = std::move(gate); }

    // Claims the lease, unless the route has a claim already.
    static void stand_by(watched_route& route);
    // The term in which a standby starts now. Null if it must wait, and then its report says why.
    [[nodiscard]] std::shared_ptr<const lease_term> term_for_start(watched_route& route, bool has_lone_replay) const;
    // Returns true once, when the lease of a run begins to run out. The caller then stops the run.
    [[nodiscard]] bool begin_yield_if_unleased(watched_route& route) const;
    // The caller then stops the run.
    void begin_handover(watched_route& route) const;
    // After a run has ended in `last`. The route stands by again if it has lost its lease, and keeps its claim if a reload replaces it.
    void on_run_ended(watched_route& route, const core::route_snapshot& last, bool is_host_stopping);
    // Does nothing if the route has no claim.
    void release(watched_route& route);
    // A lease that is handed back lets another host take over at once. This blocks for three seconds at most.
    void wait_until_released() const;

    // None unless its coordinator balances. `is_busy`: something else than the route itself forbids a change.
    [[nodiscard]] static std::optional<lease_contender> contender_of(const watched_route& route, bool is_busy);

private:
    core::logger& log_;
    start_gate start_gate_;
    std::vector<std::unique_ptr<lease>> released_;  // until they have been handed back
};

}  // namespace mqb::host
