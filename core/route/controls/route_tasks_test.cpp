#include "core/route/controls/route_tasks.hpp"

#include "core/passing.hpp"
#include "core/route/route_parts_test.hpp"

using namespace mqb::core;

namespace {

// Passing: passing_consumer or passing_publisher.
template <class Passing>
struct control_recorder final : Passing {
    control_recorder(auto& inner, lines& into) : Passing(inner), controls(into) {}
    status control(control_call& request) override {
        controls.push_back(request.id + ' ' + request.request);
        request.answer = response;
        return status::ok;
    }

    lines& controls;
    std::string response = "{}";
};

struct tasks_rig : parts_rig {
    lines controls;
    hand_source source;
    scripted_publisher sink{clock};
    reconnecting_consumer input_link{std::make_unique<control_recorder<passing_consumer>>(source, controls), context.box, clock, 1};
    reconnecting_publisher output_link{std::make_unique<passing_publisher>(sink), context.box, clock, 1};
    control_recorder<passing_publisher> output{sink, controls};
    route_tasks tasks{context, health};
};

}  // namespace

TEST_CASE_FIXTURE(tasks_rig, "an input that returns failures to its senders hears of each change of the route's state once") {
    awaited_call<call> connecting;
    REQUIRE(input_link.connect(connecting) == status::ok);
    REQUIRE(output_link.connect(connecting) == status::ok);
    spawn(tasks.start(input_link, promising(promises::returns_failures), output_link));
    CHECK(has_ended);
    health.note_link_state("output.sink", link_state::down, "refused");
    tasks.update(/*has_flights=*/false);
    CHECK(controls.empty());  // only a send can find out that the output is back
    tasks.update(true);
    tasks.update(true);
    health.note_link_state("output.sink", link_state::up, "");
    tasks.update(true);
    CHECK(controls ==
          lines{R"(route.state {"accepting":false,"reason":"the route's output is disconnected"})", R"(route.state {"accepting":true})"});
    CHECK(tasks.is_at_rest());
}

TEST_CASE_FIXTURE(tasks_rig, "the output hears that the input has ended, and may fail the route in its response") {
    context.counters.dead_lettered.add(2);
    output.response = R"({"failed":"two rows are missing"})";
    spawn(tasks.finish(/*has_input_ended=*/true, output));
    CHECK(controls == lines{R"(input.ended {"undelivered":2})"});
    CHECK(snapshot().cause == "output: two rows are missing");
}

TEST_CASE_FIXTURE(tasks_rig, "the output of a stopped route does not hear that the input has ended") {
    context.requests.note_own_stop();
    spawn(tasks.finish(/*has_input_ended=*/true, output));
    CHECK(has_ended);
    CHECK(controls.empty());
}
