#include "host/config/default_order.hpp"

#include "core/route/chain/route_chain.hpp"
#include "core/schema/component_traits.hpp"

#include <algorithm>

namespace mqb::config {

namespace {

bool declines_order(const route_shape& from) { return from.options.has_ordered && !from.definition.keep_order; }

// Its callers are independent of each other, so one that fails must not hold up the rest.
bool serves_callers(const planned_ends& ends, const planned_route& route) {
    return route.replies || ends.input_chain.front().has.has(core::promises::returns_failures);
}

bool loses_messages_while_waiting(const planned_ends& ends) {
    return ends.facts.input.contains("cannot_wait") && !ends.input_chain.front().has.has(core::promises::acknowledges);
}

bool fails_temporarily(const core::middleware_definition& step, const known_types& types) {
    const core::component_traits traits = core::step_traits(step, types.middlewares);
    const bool has_endpoint = std::ranges::any_of(step.nested, [](const core::nested_definition& part) { return !part.store; });
    return traits.fails_temporarily || traits.connects || (has_endpoint && !traits.takes_failures);
}

// Null if there is none, also in nested inputs.
const core::middleware_definition* step_that_fails_temporarily(const core::endpoint_definition& input, const known_types& types) {
    for (const core::middleware_definition& step : input.middlewares)
        if (fails_temporarily(step, types)) return &step;
    for (const core::nested_definition& part : input.nested)
        if (const core::middleware_definition* const step = step_that_fails_temporarily(part.endpoint, types)) return step;
    return nullptr;
}

// `output` is what the route's output promises then.
void ask_for_order(planned_ends& ends, const core::promised_chain& output, const known_types& types, planned_route& route) {
    route.definition.keep_order = true;
    ends.facts.is_ordered = true;
    if (!route.options_json.empty()) route.options_json.insert(1, R"("ordered":true,)");
    ends.output_chain.front().has = output.leaf;
    ends.output_chain.back().has = output.top;
    const auto input = core::promise_of_chain(route.definition.input, core::consumer_side, types.endpoints, types.middlewares, true);
    if (input && !input->leaf.has(core::promises::redelivers_late))
        ends.input_chain.front().has.flags &= ~std::uint32_t{core::promises::redelivers_late};
}

}  // namespace

void order_replaced_keys(const route_shape& from, planned_ends& ends, const known_types& types, planned_route& route, findings& to) {
    core::route_definition& definition = route.definition;
    const bool is_decided = from.options.has_ordered || definition.keep_order || definition.order_by || definition.requires_exactly_once;
    if (is_decided || !ends.facts.output.contains("overwrites_keys") || serves_callers(ends, route)) return;
    const auto on_request = core::promise_of_chain(definition.output, core::publisher_side, types.endpoints, types.middlewares, true);
    if (!on_request || !on_request->top.has(core::promises::ordered)) return;
    if (definition.has_workers()) {
        definition.has_one_stack = true;
        to.warning(from.at, joined(from.path, "concurrency"),
                   "does not run the output's steps in parallel, because an old value could then replace a newer one; set order_by to the "
                   "output's key, or write ordered: false if no key repeats");
    }
    if (!ends.output_chain.back().has.has(core::promises::ordered_retry)) ask_for_order(ends, *on_request, types, route);
}

void plan_step_order(const route_shape& from, const planned_ends& ends, const known_types& types, planned_route& route) {
    core::route_definition& definition = route.definition;
    if (definition.asks_for_order(core::consumer_side)) return;
    guarantee& has = *route.has;
    const bool replaces_keys = ends.facts.output.contains("overwrites_keys");
    const bool needs_order = replaces_keys || (has.is_ordered && !loses_messages_while_waiting(ends));
    definition.steps_keep_order = needs_order && !declines_order(from) && !serves_callers(ends, route);
    if (definition.steps_keep_order || !has.is_ordered) return;
    if (const core::middleware_definition* const step = step_that_fails_temporarily(definition.input, types)) {
        has.is_ordered = false;
        has.disorder = step->path + '.' + step->type + " may retry a message after later ones; require: [ordered] prevents that";
    }
}

}  // namespace mqb::config
