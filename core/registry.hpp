// registry: what endpoint and middleware names of a route file stand for. The host fills it from plugins, an application from its
// own code. Filled before routes start; reading is thread-safe from then on.
#pragma once

#include "core/logger.hpp"
#include "core/nested.hpp"
#include "core/timers.hpp"

#include <boost/asio/awaitable.hpp>

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::core {

class point;
class resume_notes;
class step_builder;
class step_keys;

// What one instance is made with. The references outlive the instance.
struct instance_context {
    mailbox& box;   // of the route: completions and events are delivered through it
    timers& clock;  // of the route
    logger& log;
    std::string route;
    std::string path;       // of the endpoint in the route file: "input", "output.middlewares[0]"
    std::string instance;   // unique in this process
    std::string directory;  // private, kept between runs; empty: none
    bool drain = false;
    std::uint32_t concurrency = 1;
    std::uint32_t batch_messages = 512;
    std::uint64_t byte_budget = 0;
    std::uint64_t longest_pause_ns = 5'000'000'000;  // between two tries to connect
    promises inner = {};                             // of a middleware: what its inner side promises
    std::shared_ptr<nested_endpoints> nested = {};   // the endpoints inside its configuration; null: there are none
    class chain_links* links = nullptr;              // of its chain: who pauses adds itself; null: nobody asks
    std::uint32_t input_flags = 0;                   // what the input of the route promises
    bool keeps_order = false;                        // the route was asked to: no message may overtake one that has failed
    std::uint32_t max_deliveries = 0;                // of the route
    bool requires_at_least_once = false;             // of the route
    std::uint32_t shutdown_timeout_ms = 10'000;      // of the route
    std::uint32_t send_window = 1;                   // of the route
    // The route and path that a plugin sees. They differ from `route` and `path` in a replay: default topics and queues derive from
    // the name of the original route, while client ids, which also derive from the path, must not collide with that route's.
    std::string plugin_route = {};               // empty: `route`
    std::string plugin_path = {};                // empty: `path`
    std::uint64_t transaction = 0;               // identifies a running route that requires exactly-once delivery; otherwise 0
    bool requires_ordered_retry = false;         // of an output that promises orders_on_request
    point* observed = nullptr;                   // of a step; null if the route's points are not observed
    std::shared_ptr<const step_keys> keys = {};  // of a step; may be null
    std::uint64_t byte_share = 0;                // see route_definition
    resume_notes* notes = nullptr;               // in an output's chain, if its messages can leave a send to wait; otherwise null
    bool serves_step = false;                    // it is part of an endpoint that a step such as `lookup` asks

    // For sizing buffers and batches. A limit that decides a result uses byte_budget, which does not depend on the machine.
    [[nodiscard]] std::uint64_t buffer_budget() const noexcept { return byte_share != 0 ? byte_share : byte_budget; }
};

// Makes the consumers and publishers of one endpoint name. Configurations are JSON texts that are valid against the schema.
class endpoint_factory {
public:
    virtual ~endpoint_factory() = default;
    [[nodiscard]] virtual std::uint32_t sides() const noexcept = 0;
    [[nodiscard]] virtual std::string_view schema() const noexcept = 0;
    [[nodiscard]] virtual result<promises> promise(std::string_view config, side which) const = 0;
    // The same for one whose promises depend on those of the endpoints inside its configuration.
    [[nodiscard]] virtual result<promises> promise_over(std::string_view config, side which, const nested_promises&) const {
        return promise(config, which);
    }
    // What a schema cannot say and is wrong with a configuration, all of it. May leave to promise what that one fails with.
    [[nodiscard]] virtual std::vector<failure> mistakes(std::string_view config, side which) const {
        return (void)config, (void)which, std::vector<failure>{};
    }
    // As an output it does nothing but answer: without somebody who reads the answers it discards.
    [[nodiscard]] virtual bool only_responds() const noexcept { return false; }
    virtual boost::asio::awaitable<result<std::unique_ptr<consumer>>> make_consumer(instance_context context, std::string config) = 0;
    virtual boost::asio::awaitable<result<std::unique_ptr<publisher>>> make_publisher(instance_context context, std::string config) = 0;
};

// Makes the decorators of one middleware name. The inner side outlives what is made.
class middleware_factory {
public:
    virtual ~middleware_factory() = default;
    [[nodiscard]] virtual std::uint32_t sides() const noexcept = 0;
    [[nodiscard]] virtual std::string_view schema() const noexcept = 0;
    // In: what the inner side promises. Out: what remains of it.
    [[nodiscard]] virtual result<promises> promise(std::string_view config, side which, promises inner) const = 0;
    // As of an endpoint.
    [[nodiscard]] virtual std::vector<failure> mistakes(std::string_view) const { return {}; }
    // On an input it settles by itself, in any order and with any disposition: only the ledger takes that, which stands below the
    // middlewares of a route's input, and not below those of an input inside another endpoint.
    [[nodiscard]] virtual bool needs_ledger() const noexcept { return false; }
    // On an input it stands only next to the source, as the first step.
    [[nodiscard]] virtual bool stands_next_to_source() const noexcept { return false; }
    // On an output the workers of a route have one of it together, and so one of each of its middlewares.
    [[nodiscard]] virtual bool serves_all_workers() const noexcept { return false; }
    // It needs answers from the endpoints in its configuration.
    [[nodiscard]] virtual bool asks() const noexcept { return false; }
    // What it adds to the cost of a route, for people; a text is empty where there is nothing to say.
    struct footprint {
        std::uint64_t most_bytes = 0;  // of its own, beside messages in flight
        std::string after_a_crash;
    };
    [[nodiscard]] virtual footprint footprint_of(std::string_view config) const { return (void)config, footprint{}; }
    // With this configuration it makes calls go wrong on purpose: only a route that allows it takes it.
    [[nodiscard]] virtual bool injects_faults(std::string_view config) const { return (void)config, false; }
    virtual boost::asio::awaitable<result<std::unique_ptr<consumer>>> wrap(instance_context context, std::string config,
                                                                           consumer& inner) = 0;
    virtual boost::asio::awaitable<result<std::unique_ptr<publisher>>> wrap(instance_context context, std::string config,
                                                                            publisher& inner) = 0;
    // It applies instance_context::keys itself, so it needs no adapters.
    [[nodiscard]] virtual bool applies_step_keys() const noexcept { return false; }
};

// Makes the stores of one scheme of URLs.
class store_factory {
public:
    virtual ~store_factory() = default;
    [[nodiscard]] virtual std::string_view schema() const noexcept = 0;
    // What a schema cannot say.
    [[nodiscard]] virtual result<void> check(std::string_view config) const = 0;
    virtual boost::asio::awaitable<result<std::unique_ptr<store>>> make(instance_context context, std::string config) = 0;
};

// Names to factories; adding a name twice is refused.
template <class Factory>
class factory_registry {
public:
    bool add(std::string name, std::shared_ptr<Factory> factory) { return all_.emplace(std::move(name), std::move(factory)).second; }
    [[nodiscard]] std::shared_ptr<Factory> find(std::string_view name) const {
        auto at = all_.find(name);
        return at == all_.end() ? nullptr : at->second;
    }
    [[nodiscard]] std::vector<std::string> names() const {
        std::vector<std::string> out;
        for (const auto& [name, factory] : all_) out.push_back(name);
        return out;
    }

    // Of middlewares, set by add_builtin. Without one, a step cannot have `when` or `on_error`.
    std::shared_ptr<const step_builder> builder;

private:
    std::map<std::string, std::shared_ptr<Factory>, std::less<>> all_;
};

using CustomEndpointFactory = factory_registry<endpoint_factory>;
using CustomMiddlewareFactory = factory_registry<middleware_factory>;
using CustomStoreFactory = factory_registry<store_factory>;

}  // namespace mqb::core
