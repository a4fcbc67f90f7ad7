#include "core/route/path/send_plan.hpp"

#include "core/route/route_parts_test.hpp"

using namespace mqb::core;

namespace {

send_plan plan_from_queue(const route_definition& route, std::uint32_t output_flags) {
    const promises queue = promising(promises::acknowledges);
    return plan_sends(route, queue, queue, promising(output_flags));
}

}  // namespace

TEST_CASE("an output without promises gets one batch at a time, and the ledger retries") {
    const send_plan plan = plan_from_queue(plain_route(), 0);
    CHECK(plan.mode == dispatch_mode::whole);
    CHECK(plan.slots * plan.window == 1);
    CHECK_FALSE(plan.retries_in_place);
    CHECK_FALSE(plan.forbids_gaps);
}

TEST_CASE("an output with ordered retries gets a pipeline, unless a transaction retries for it") {
    route_definition route = plain_route();
    const send_plan plan = plan_from_queue(route, promises::ordered_retry);
    CHECK(plan.window == route.send_window);
    CHECK(plan.pipelines_in_order);
    CHECK(plan.retries_in_place);
    CHECK(plan.forbids_gaps);
    route.requires_exactly_once = true;
    CHECK_FALSE(plan_from_queue(route, promises::ordered_retry).retries_in_place);
}

TEST_CASE("a gap is harmless if the source would not redeliver") {
    const promises channel = promising(promises::acknowledges | promises::emptied_at_stop);
    CHECK_FALSE(plan_sends(plain_route(), channel, channel, promising(promises::ordered_retry)).forbids_gaps);
}

TEST_CASE("the order that a route asks for chooses how its batches are divided") {
    route_definition route = plain_route();
    route.keep_order = true;
    CHECK(plan_from_queue(route, promises::concurrent).mode == dispatch_mode::one_by_one);
    route.keep_order = false;
    route.order_by = [](const message& keyed) { return keyed.lane; };
    route.concurrency = 3;
    const send_plan plan = plan_from_queue(route, promises::concurrent);
    CHECK(plan.mode == dispatch_mode::by_slot);
    CHECK(plan.slots == 3);
    CHECK(plan.joins);
}

TEST_CASE("requests whose replies are relayed go singly, in a window of as many messages") {
    route_definition route = plain_route();
    route.sends_requests = true;
    promises server = promising(promises::acknowledges);
    server.dispositions |= bit(disposition::reply);
    const send_plan plan = plan_sends(route, server, server, promising(promises::concurrent | promises::responds));
    CHECK(plan.mode == dispatch_mode::singly);
    CHECK(plan.window == route.send_window * route.batch_size);
}
