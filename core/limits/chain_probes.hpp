// Decorators between the parts of a route that report their calls to its limit_meter and change nothing.
#pragma once

#include "core/limits/limit_meter.hpp"
#include "core/publisher.hpp"

#include <map>
#include <memory>

namespace mqb::core {

// Lets a step that wraps a probe fuse with the step behind it. Side: consumer or publisher.
template <class Side>
struct probe : Side {
    probe(Side& part, step_cost& next) : target(part), wrapper_cost(next) {}
    Side& target;
    step_cost& wrapper_cost;  // of the step that wraps this probe
};

// Owns the probes of one coroutine: the route's or a worker's.
class chain_probes {
public:
    chain_probes(limit_meter& meter, limit_meter::activity& calls) : meter_(meter), calls_(calls) {}

    // `depth` is 0 for the endpoint and 1 for the step next to it. Destroys the probe of an earlier attempt to create the chain.
    [[nodiscard]] consumer& attach(consumer& part, std::size_t depth);
    [[nodiscard]] publisher& attach(publisher& part, std::size_t depth);
    // The outermost probes of complete chains.
    [[nodiscard]] consumer& input() const { return *inputs_.rbegin()->second; }
    [[nodiscard]] publisher& output() const { return *outputs_.rbegin()->second; }

private:
    limit_meter& meter_;
    limit_meter::activity& calls_;
    std::map<std::size_t, std::unique_ptr<consumer>> inputs_;
    std::map<std::size_t, std::unique_ptr<publisher>> outputs_;
};

}  // namespace mqb::core
