#include "core/route/path/send_plan.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

bool contains_fanin(const endpoint_definition& input) {
    const auto is_merged = [&](const nested_definition& inner) { return input.type == "fanin" || contains_fanin(inner.endpoint); };
    return std::ranges::any_of(input.nested, is_merged);
}

bool redelivers_after_stop(const route_definition& route, promises source, promises input) {
    if (input.has(promises::acknowledges) && !source.has(promises::emptied_at_stop)) return true;
    // A fanin keeps the order of its durable inputs, and reports what that costs the others.
    const bool step_acks_early = source.has(promises::acknowledges) && !input.has(promises::acknowledges);
    return !step_acks_early && source.has(promises::keeps_position) && contains_fanin(route.input);
}

}  // namespace

send_plan plan_sends(const route_definition& route, promises source, std::optional<promises> input, promises output) {
    const send_shape shape = route.sends_to(output);
    const std::uint32_t widest = route.widest_window(output);
    send_plan plan;
    plan.slots = shape.slots;
    plan.window = shape.window;
    plan.window_ceiling = widest > shape.window ? widest : 0;
    plan.orders_by_key = route.orders_by_key(output);
    plan.joins = shape.joins;
    plan.may_flush_early = output.has(promises::concurrent | promises::ordered_retry);
    plan.retries_in_place = (output.has(promises::ordered_retry) || route.keep_order || route.order_by) && !route.requires_exactly_once;
    plan.pipelines_in_order = plan.slots == 1 && widest > 1 && output.has(promises::ordered_retry);
    if (input) {
        plan.can_nack = (input->dispositions & bit(disposition::nack)) != 0;
        plan.can_reject = (input->dispositions & bit(disposition::reject)) != 0;
        plan.forbids_gaps = plan.retries_in_place && redelivers_after_stop(route, source, *input);
    }
    plan.wants_replies = route.may_reply && (source.dispositions & bit(disposition::reply)) != 0;
    plan.relays_replies = route.sends_requests && plan.wants_replies && output.has(promises::responds);
    plan.retry_stalls_input = route.sends_requests && source.unit == settle_unit::batch && source.has(promises::acknowledges);

    const bool is_unordered = output.has(promises::concurrent) && !plan.retries_in_place && !route.requires_exactly_once;
    if (shape.one_by_one) {
        plan.mode = dispatch_mode::one_by_one;
    } else if (route.order_by && plan.slots > 1) {
        plan.mode = dispatch_mode::by_slot;
    } else if (plan.relays_replies && plan.slots == 1 && is_unordered) {
        constexpr std::uint64_t max_single_sends = 65536;
        plan.mode = dispatch_mode::singly;
        plan.window = static_cast<std::uint32_t>(std::min(std::uint64_t{plan.window} * route.batch_size, max_single_sends));
    }
    return plan;
}

}  // namespace mqb::core
