#include "core/route/chain/stamp_roles.hpp"

#include "core/schema/component_traits.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

bool joins_transaction(const endpoint_definition& output, const std::string& input_type, const CustomEndpointFactory& endpoints) {
    if (output.type != "switch" && output.type != "null")
        return output.type == input_type && leaf_promises(output, publisher_side, promises::exactly_once, endpoints);
    return std::ranges::all_of(output.nested,
                               [&](const auto& branch) { return joins_transaction(branch.endpoint, input_type, endpoints); });
}

bool is_in_output(const endpoint_definition& output, const std::vector<nested_definition>& component) {
    if (&output.nested == &component) return true;
    if (std::ranges::any_of(output.middlewares, [&](const auto& middleware) { return &middleware.nested == &component; })) return true;
    return std::ranges::any_of(output.nested,
                               [&](const auto& branch) { return !branch.store && is_in_output(branch.endpoint, component); });
}

}  // namespace

bool leaf_promises(const endpoint_definition& endpoint, side which, std::uint32_t flag, const CustomEndpointFactory& endpoints) {
    const auto factory = endpoints.find(endpoint.type);
    if (!factory) return false;
    const auto promised = factory->promise(endpoint.config, which);
    return promised && promised->has(flag);
}

bool uses_stamps(const route_definition& route, const CustomEndpointFactory& endpoints, const CustomMiddlewareFactory& middlewares) {
    if (!route.requires_exactly_once) return false;
    const auto declares_ids = [&](const middleware_definition& step) { return !step_traits(step, middlewares).id_option.empty(); };
    if (std::ranges::any_of(route.input.middlewares, declares_ids)) return true;
    return !leaf_promises(route.input, consumer_side, promises::exactly_once, endpoints) ||
           !joins_transaction(route.output, route.input.type, endpoints);
}

route_definition effective_definition(route_definition route, const CustomEndpointFactory& endpoints,
                                      const CustomMiddlewareFactory& middlewares) {
    if (uses_stamps(route, endpoints, middlewares)) route.requires_exactly_once = false;
    return route;
}

const middleware_definition* stamping_middleware(const endpoint_definition& input, const CustomMiddlewareFactory& middlewares) {
    promises unstamped;
    unstamped.flags = promises::acknowledges;
    unstamped.dispositions = bit(disposition::ack) | bit(disposition::nack) | bit(disposition::reject);
    for (const middleware_definition& middleware : input.middlewares) {
        const auto factory = middlewares.find(middleware.type);
        if (!factory || middleware.made_by) continue;
        const auto promised = factory->promise(middleware.config, consumer_side, unstamped);
        if (promised && promised->has(gives_stamps)) return &middleware;
    }
    return nullptr;
}

bool handles_stamps(const route_definition& route, const std::vector<nested_definition>& component,
                    const CustomMiddlewareFactory& middlewares) {
    if (is_in_output(route.output, component)) return true;
    if (!route.replayed_route.empty() && &route.input.nested == &component) return true;  // unique_id passes the replay's flags on
    const middleware_definition* const origin = stamping_middleware(route.input, middlewares);
    for (const middleware_definition& middleware : route.input.middlewares) {
        if (&middleware.nested == &component) return true;
        if (&middleware == origin) return false;
    }
    return &route.input.nested == &component;
}

}  // namespace mqb::core
