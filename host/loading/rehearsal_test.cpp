#include "host/loading/rehearsal.hpp"

#include <doctest/doctest.h>

#include <unistd.h>

#include <csignal>

namespace mqb::loading {

namespace {

std::string rehearsed(const std::function<void()>& question, std::chrono::milliseconds limit = std::chrono::minutes{1}) {
    const rehearsal_scope scope{std::set<std::string>{"orders"}};
    const core::result<void> outcome = rehearse(place_of("orders")[entry_point::promises], question, limit);
    return outcome ? "returned" : outcome.error().text;
}

}  // namespace

TEST_CASE("a rehearsal leaves no trace in the process, and happens only within its scope") {
    int calls = 0;
    CHECK(rehearsed([&] { ++calls; }) == "returned");
    CHECK(calls == 0);
    const auto leave = [] { ::_exit(1); };
    CHECK(rehearse(place_of("orders")[entry_point::promises], leave, std::chrono::minutes{1}).has_value());
}

TEST_CASE("a plugin that is not being replaced is not rehearsed") {
    const rehearsal_scope scope{std::set<std::string>{"orders"}};
    const auto leave = [] { ::_exit(1); };
    CHECK(rehearse(place_of("running")[entry_point::promises], leave, std::chrono::minutes{1}).has_value());
}

TEST_CASE("a rehearsal fails if the question crashes, exits or hangs") {
    CHECK(rehearsed([] { (void)std::raise(SIGKILL); }) == "orders.promises crashes with SIGKILL");
    CHECK(rehearsed([] { ::_exit(0); }) == "orders.promises ends the process");
    const auto hang = [] {
        for (;;) ::pause();
    };
    CHECK(rehearsed(hang, std::chrono::milliseconds{50}) == "orders.promises did not return within 50 ms");
}

}  // namespace mqb::loading
