#include <mqb/sdk/broker/adaptive_window.hpp>

#include <doctest/doctest.h>

using namespace mqb::sdk::broker;
using namespace std::chrono_literals;

namespace {

// A broker with a backlog, which delivers one window in each cycle.
struct simulation {
    explicit simulation(const window_limits& limits = {}, std::chrono::milliseconds round_trip = 40ms) : window(limits) {
        window.note_round_trip(round_trip);
    }
    std::uint64_t run(int cycles, std::uint64_t route_limit, std::chrono::milliseconds cycle = 40ms) {
        for (int i = 0; i < cycles; ++i) {
            const std::uint64_t messages = std::min(window.size(now), route_limit);
            if (messages < route_limit) window.note_starved();
            now += cycle;
            window.note_arrival(messages, messages * 200);
            window.note_progress(messages, now);
        }
        return window.size(now);
    }

    adaptive_window window;
    adaptive_window::time_point now;
};

}  // namespace

TEST_CASE("a window grows within a few round trips, and settles at three round trips of the route's rate") {
    simulation link;
    link.window.note_round_trip(900ms);
    CHECK(link.window.size(link.now) == 100);
    CHECK(link.run(5, 4000) >= 4000);
    CHECK(link.run(50, 4000) == doctest::Approx(12'000).epsilon(0.01));
}

TEST_CASE("a window grows for a delay that the round trip does not show") { CHECK(simulation({}, 0ms).run(8, 4000) >= 4000); }

TEST_CASE("a fixed window never changes") {
    simulation link({.fixed = 7, .max_bytes = 1});
    CHECK(link.run(20, 4000) == 7);
    CHECK(link.window.room(5, link.now + 1h) == 2);
    CHECK(link.window.room(9, link.now) == 0);
}

TEST_CASE("a slow route keeps the initial window, even if it asks for more") {
    CHECK(simulation().run(50, 10) == 100);
    CHECK(simulation().run(50, 4000, 300ms) == 100);
    CHECK(simulation().run(50, 4000, 5s) == 100);
}

TEST_CASE("a window shrinks at once") {
    simulation link;
    REQUIRE(link.run(20, 4000) > 10'000);
    SUBCASE("when the route slows down") { link.run(1, 10); }
    SUBCASE("during a stall") { link.now += 500ms; }
    SUBCASE("after a stall") { link.run(1, 4000, 500ms); }
    SUBCASE("on a new connection") { link.window.reset(); }
    CHECK(link.window.size(link.now) == 100);
}

TEST_CASE("a window respects the server's limit and a tenth of its deadline") {
    CHECK(simulation({.max_messages = 2000}).run(20, 4000) == 2000);
    CHECK(simulation({.deadline = 800ms}).run(20, 4000) == doctest::Approx(8000).epsilon(0.01));
}

TEST_CASE("a window follows a jump in message size, and recovers") {
    simulation link({.max_bytes = 1'000'000});
    CHECK(link.run(20, 4000) == 5000);
    link.window.note_arrival(2, 200'000);
    CHECK(link.window.size(link.now) == 10);
    link.window.note_arrival(1, 5'000'000);
    CHECK(link.window.size(link.now) == 1);
    CHECK(link.run(30, 4000) > 4000);
}
