#include "core/limits/limit_meter.hpp"

#include <doctest/doctest.h>

#include <string>

using namespace mqb::core;

namespace {

struct metered_route {
    enum part : std::size_t { source, filter, lookup, handler, limiter, buffer, sink };
    static inline std::uint64_t now_ns = 0;
    static std::uint64_t now() noexcept { return now_ns; }

    static std::vector<limiting_part> parts() {
        now_ns = 0;
        std::vector<limiting_part> all{{"input", "", "source"}};
        for (const char* type : {"filter", "lookup", "handler", "limiter", "buffer"}) all.push_back({"step", "", type});
        all.push_back({"output", "", "sink"});
        return all;
    }
    // `open` has one digit for each part: the number of its open calls.
    static void set_open(limit_meter::activity& calls, std::string_view open) {
        for (std::size_t i = 0; i < open.size(); ++i) calls.open[i] = static_cast<std::uint32_t>(open[i] - '0');
    }
    void spend(std::uint64_t ms, route_wait wait, std::string_view open, std::size_t running = limit_meter::no_part) {
        meter.set_wait(wait);
        set_open(meter.of_route(), open);
        meter.of_route().running = running;
        now_ns += ms * 1'000'000;
        meter.tick();
    }
    std::string ranking() {
        std::string text;
        for (const limiting_part& one : meter.recent()) text += (text.empty() ? "" : ", ") + one.type + ' ' + std::to_string(one.percent);
        return text;
    }
    // The source delivers `ms` after a send of 4 s has completed.
    void deliver_after_send(std::uint64_t ms) {
        meter.on_source_wait();
        spend(4000, route_wait::both, "1111111");
        meter.on_send_completed();
        spend(ms, route_wait::input, "1110000");
        meter.on_source_delivery();
        meter.on_next_batch();
    }

    limit_meter meter{parts(), handler, {now, now}};
};

}  // namespace

TEST_CASE_FIXTURE(metered_route, "the limit describes the last ten seconds, without pauses") {
    spend(1000, route_wait::input, "1110000");
    CHECK(ranking().empty());
    spend(3'600'000, route_wait::input, "1110000");
    CHECK(ranking() == "source 100");
    spend(7000, route_wait::output, "0001111");
    CHECK(ranking() == "sink 70, source 30");
    spend(10'000, route_wait::resumption, "0000000");
    CHECK(ranking().empty());
}

TEST_CASE_FIXTURE(metered_route, "of two sides that work at once, the one that finishes last is the limit") {
    spend(4000, route_wait::both, "0011111");
    std::string expected = "lookup 100";
    SUBCASE("the step") { spend(500, route_wait::input, "0010000"); }
    SUBCASE("the output") {
        spend(500, route_wait::output, "0001111");
        expected = "sink 100";
    }
    meter.on_next_batch();
    CHECK(ranking() == expected);
}

TEST_CASE_FIXTURE(metered_route, "a source that waits for acknowledgements is not the limit") {
    deliver_after_send(10);
    CHECK(ranking() == "sink 100");
}

TEST_CASE_FIXTURE(metered_route, "an output with a long round trip that keeps up is not the limit") {
    deliver_after_send(1000);
    CHECK(ranking() == "source 100");
}

TEST_CASE_FIXTURE(metered_route, "a stalled output is the limit while the source is idle") {
    spend(4000, route_wait::both, "1111111");
    CHECK(ranking() == "sink 100");
}

TEST_CASE_FIXTURE(metered_route, "a step that computes is the limit while other calls are open") {
    spend(4000, route_wait::nothing, "1114333", handler);
    CHECK(ranking() == "handler 100");
}

TEST_CASE_FIXTURE(metered_route, "sends count where they wait, except in a buffer whose output is busy") {
    spend(4000, route_wait::output, "0008661");
    CHECK(ranking() == "sink 75, handler 25");
}

TEST_CASE_FIXTURE(metered_route, "a limiter that waits at all sets the rate") {
    spend(1000, route_wait::output, "0001100");
    spend(4000, route_wait::output, "0001111");
    CHECK(ranking() == "limiter 20, sink 80");
}

TEST_CASE_FIXTURE(metered_route, "workers that wait for their turn do not count against the output") {
    set_open(meter.add_worker(), "0001000");
    set_open(meter.add_worker(), "0001111");
    spend(4000, route_wait::output, "0000000");
    CHECK(ranking() == "handler 100");
}

TEST_CASE_FIXTURE(metered_route, "a backoff and a held settlement count against the step that caused them") {
    meter.on_send(handler);
    spend(3000, route_wait::output, "0000000");
    meter.on_settlement_held(lookup);
    spend(1000, route_wait::settlement, "0000000");
    CHECK(ranking() == "handler 75, lookup 25");
}

TEST_CASE_FIXTURE(metered_route, "fused steps share their time by cost") {
    meter.cost_of(filter).is_fused = true;
    for (int i = 0; i < 500; ++i) {
        meter.cost_of(filter).add_sample(9000);
        meter.cost_of(lookup).add_sample(1000);
    }
    spend(4000, route_wait::nothing, "0010000", lookup);
    CHECK(ranking() == "filter 90, lookup 10");
}
