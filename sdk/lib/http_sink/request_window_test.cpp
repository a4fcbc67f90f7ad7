#include "request_window.hpp"

#include <doctest/doctest.h>

namespace {

using mqb::http_sink::request_window;
using namespace std::chrono_literals;

struct simulated_server {
    // Keeps the window full, and returns its final size. Requests beyond the number of workers wait.
    std::uint64_t serve(std::uint64_t workers, std::uint64_t bytes = 200) {
        for (int request = 0; request < 2000; ++request) {
            const std::uint64_t in_flight = window.size(now);
            const auto interval = response_time / static_cast<int>(std::min(in_flight, workers));
            const auto duration = request == 0 ? response_time : interval * static_cast<int>(in_flight);
            now += interval;
            window.note_success(now - duration, now, bytes);
        }
        return window.size(now);
    }

    request_window window{20, 128, 30s};
    std::chrono::microseconds response_time = 40ms;
    request_window::clock::time_point now{1h};
};

}  // namespace

TEST_CASE("the request window grows only while that raises the rate") {
    CHECK(simulated_server{}.serve(1000) == 128);
    CHECK(simulated_server{}.serve(4) == 20);
}

TEST_CASE("the request window stays at its minimum for a fixed size, slow responses and large bodies") {
    CHECK(simulated_server{.window = {5, 0, 30s}}.serve(1000) == 5);
    CHECK(simulated_server{.response_time = 3s}.serve(1000) == 20);
    CHECK(simulated_server{}.serve(1000, 4 << 20) == 20);
}

TEST_CASE("the request window shrinks after a stall or a slowdown") {
    simulated_server server;
    REQUIRE(server.serve(1000) == 128);
    CHECK(server.window.size(server.now + 1s) == 20);
    CHECK(server.serve(2) == 20);
}

TEST_CASE("only a failure in a wide request window suspends its growth") {
    simulated_server server;
    server.window.note_overload(server.now, server.now);
    REQUIRE(server.serve(1000) == 128);
    server.window.note_overload(server.now, server.now + 30s);
    server.now += 30s;
    CHECK(server.serve(1000) == 20);
    server.now += 10min;
    CHECK(server.serve(1000) == 128);
}
