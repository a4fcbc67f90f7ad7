#include "blame_pace.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace {

struct paced_route {
    bool fail(std::uint8_t message, bool suggests_outage = false) { return pace.blames({message}, suggests_outage, now); }

    // Fails the message once a second, until it is blamed.
    int seconds_until_blamed(std::uint8_t message, bool suggests_outage = false) {
        int seconds = 0;
        for (; !fail(message, suggests_outage); ++seconds) now += std::chrono::seconds{1};
        return seconds;
    }

    mqb::http_sink::blame_pace pace;
    mqb::http_sink::blame_pace::clock::time_point now;
};

}  // namespace

TEST_CASE("each message of a failing run waits twice as long as the one before, and a success starts again") {
    paced_route route;
    std::vector<int> waits(13);
    std::uint8_t message = 0;
    for (int& wait : waits) wait = route.seconds_until_blamed(message++);
    CHECK(waits == std::vector<int>{0, 0, 0, 1, 2, 4, 8, 16, 32, 64, 128, 256, 256});
    CHECK(route.fail(0));
    route.pace.note_success();
    CHECK(route.fail(message));
}

TEST_CASE("an hour in which many messages fail side by side blames few of them") {
    paced_route route;
    std::vector<bool> is_blamed(200);
    for (int second = 0; second < 3600; ++second) {
        for (std::size_t message = 0; message < is_blamed.size(); ++message)
            is_blamed[message] = route.fail(static_cast<std::uint8_t>(message));
        route.now += std::chrono::seconds{1};
    }
    CHECK(std::ranges::count(is_blamed, true) == 24);
}

TEST_CASE("messages that keep failing after a success are blamed without waiting") {
    paced_route route;
    for (std::uint8_t message = 0; message < 10; ++message) route.fail(message);
    route.pace.note_success();
    for (std::uint8_t message = 0; message < 10; ++message) route.fail(message);
    for (std::uint8_t message = 0; message < 10; ++message) CHECK(route.fail(message));
}

TEST_CASE("evidence of an outage delays the blame, but not for ever") {
    paced_route route;
    route.pace.note_success();
    CHECK(route.seconds_until_blamed(0, /*suggests_outage=*/true) == 256);
}

TEST_CASE("a failure spreads only among messages that wait side by side, and evidence of an outage suspends an earlier blame") {
    paced_route route;
    for (std::uint8_t message = 0; message < 20; ++message) route.seconds_until_blamed(message);
    CHECK_FALSE(route.pace.has_spread());
    for (std::uint8_t message = 20; message < 29; ++message) route.fail(message);
    CHECK(route.pace.has_spread());
    CHECK(route.seconds_until_blamed(0, /*suggests_outage=*/true) == 256);
    CHECK(route.fail(0, /*suggests_outage=*/true));
    route.pace.note_success();
    CHECK_FALSE(route.pace.has_spread());
}
