// Also tests send_review, through the settlements that it produces.
#include "core/route/path/flight_sender.hpp"

#include "core/route/route_parts_test.hpp"

using namespace mqb::core;

namespace {

struct sender_rig : parts_rig {
    explicit sender_rig(route_definition route = plain_route(), std::uint32_t output_flags = promises::ordered_retry)
        : parts_rig(std::move(route)), plan(plan_sends(context.definition, input.leaf, input.leaf, promising(output_flags))) {
        flushes.add_target(output);
    }
    // The sender settles at the source directly, so that the test sees its entries and not those of the ledger.
    void receive(const lines& batches) {
        for (const std::string& letters : batches) {
            receive_call received;
            source.give(received, letters, false);
            queue.add(received.batch, received.messages, 0);
        }
        sender.send_ready();
    }
    void step_ms(std::uint64_t milliseconds) {
        wait_ms(milliseconds);
        sender.send_ready();
    }

    hand_source& source = make_input();
    scripted_publisher output{clock};
    const send_plan plan;
    dispatch_queue queue{context.definition, plan, source, {&output}};
    flusher flushes{context, "output"};
    flight_sender sender{context, health, plan, queue, flushes, input, source, nullptr};
};

route_definition ordered_route(std::uint32_t window) {
    route_definition route = plain_route();
    route.send_window = window;
    route.max_deliveries = 2;
    return route;
}

}  // namespace

TEST_CASE("when the second of three ordered sends fails, it and the third are sent again in order, before the fourth") {
    sender_rig rig{ordered_route(3)};
    rig.receive({"a", "b", "c", "d"});
    rig.output.answer("d");
    rig.output.answer("a");
    rig.output.answer("u");
    rig.step_ms(49);
    CHECK(rig.output.log == lines{"a", "b", "c"});
    rig.step_ms(1);
    CHECK(rig.output.log == lines{"a", "b", "c", "b", "c", "d"});
    CHECK(rig.log.texts == lines{"a message will be sent again: no a"});
}

TEST_CASE("when the second of three ordered sends fails during a stop, only the first is settled and nothing more is sent") {
    sender_rig rig{ordered_route(3)};
    rig.receive({"a", "b", "c", "d"});
    rig.context.shutdown.begin_hurrying();
    rig.output.answer("d");
    rig.output.answer("a");
    rig.output.answer("u");
    rig.step_ms(1000);
    CHECK(rig.output.log == lines{"a", "b", "c"});
    CHECK(rig.source.settled == lines{"a"});
    CHECK(rig.source.freed == lines{"a", "b", "c", "d"});
    CHECK(rig.queue.is_empty());
}

TEST_CASE("only the failed part of a batch is sent again, until max_deliveries rejects it") {
    sender_rig rig{ordered_route(1)};
    rig.output.script = {"dfar", "a"};
    rig.receive({"wxyz"});
    rig.step_ms(50);
    CHECK(rig.output.log == lines{"wxyz", "y"});
    CHECK(rig.source.settled == lines{"w x(filtered) zj(no r)", "yj(no a)"});
    CHECK(rig.source.freed == lines{"wxyz"});
}

TEST_CASE("a route without order returns a failed message to the ledger") {
    sender_rig rig{plain_route(), 0};
    rig.output.script = {"da"};
    rig.receive({"xy"});
    CHECK(rig.source.settled == lines{"x yn(no a)"});
    CHECK(rig.health.is_in_trouble());
}

TEST_CASE("the messages in transit use no attempt when the output fails the route") {
    route_definition route = plain_route();
    route.max_deliveries = 1;
    sender_rig rig{route};
    rig.receive({"xy"});
    rig.output.answer("d?", status::bad_config);
    CHECK(rig.source.settled == lines{"x"});
}

TEST_CASE("an output that reports a wrong configuration fails the route") {
    sender_rig rig;
    rig.receive({"x"});
    rig.output.answer("u", status::bad_config);
    CHECK(rig.snapshot().cause == "output: cannot be written: " + std::string{to_text(status::bad_config)});
    CHECK(rig.source.settled.empty());
}
