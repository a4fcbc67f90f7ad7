// Decorators between the parts of a route that report their calls to its limit_meter and to its points, and change nothing.
#pragma once

#include "core/limits/limit_meter.hpp"
#include "core/points/point_boundary.hpp"
#include "core/publisher.hpp"

#include <map>
#include <memory>
#include <type_traits>

namespace mqb::core {

class route_points;

// Lets a step that wraps a probe fuse with the step behind it. Side: consumer or publisher.
template <class Side>
struct probe : Side {
    probe(Side& part, step_cost* next) : target(part), wrapper_cost(next) {}

    // Observes `target` as the point `where`, unless that is null. `inner` is the probe that the target wraps, or null for an endpoint.
    void watch_target(point* where, probe* inner) {
        if (where == nullptr || where->counts_itself) return;
        constexpr bool is_input = std::is_same_v<Side, consumer>;
        const auto watch = std::make_shared<point_watch>(*where);
        (is_input ? boundary.earlier : boundary.later) = watch;
        if (inner != nullptr) (is_input ? inner->boundary.later : inner->boundary.earlier) = watch;
    }

    Side& target;
    step_cost* const wrapper_cost;  // of the step that wraps this probe; null in a nested chain
    point_boundary boundary;
};

// Owns the probes of one coroutine: the route's or a worker's.
class chain_probes {
public:
    // `points` may be null.
    chain_probes(limit_meter& meter, limit_meter::activity& calls, route_points* points) : meter_(meter), calls_(calls), points_(points) {}

    // `depth` is 0 for the endpoint and 1 for the step next to it. Destroys the probe of an earlier attempt to create the chain.
    [[nodiscard]] probe<consumer>& attach(consumer& part, std::size_t depth);
    [[nodiscard]] probe<publisher>& attach(publisher& part, std::size_t depth);
    // The outermost probes of complete chains.
    [[nodiscard]] consumer& input() const { return *inputs_.rbegin()->second; }
    [[nodiscard]] publisher& output() const { return *outputs_.rbegin()->second; }

    [[nodiscard]] route_points* points() const noexcept { return points_; }
    [[nodiscard]] bool is_of_worker() const noexcept { return &calls_ != &meter_.of_route(); }

private:
    limit_meter& meter_;
    limit_meter::activity& calls_;
    route_points* const points_;
    std::map<std::size_t, std::unique_ptr<probe<consumer>>> inputs_;
    std::map<std::size_t, std::unique_ptr<probe<publisher>>> outputs_;
};

// A probe without a meter, for a nested chain. It belongs to a part that is appended to `chain`.
[[nodiscard]] probe<consumer>& attach_nested_probe(consumer& part, std::vector<std::unique_ptr<consumer>>& chain);
[[nodiscard]] probe<publisher>& attach_nested_probe(publisher& part, std::vector<std::unique_ptr<publisher>>& chain);

}  // namespace mqb::core
