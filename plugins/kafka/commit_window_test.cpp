// Which answers to overlapping commits let an input read on.
#include "commit_window.hpp"

#include <doctest/doctest.h>

using mqb::kafka::commit_window;

namespace {

constexpr commit_window::time_point past{std::chrono::seconds(1)};
constexpr commit_window::time_point now{std::chrono::seconds(2)};

}  // namespace

TEST_CASE("a commit does not count while a retry of an earlier one can undo it") {
    commit_window window;
    const auto first = window.start(100, now);
    const auto second = window.start(200, now);
    CHECK_FALSE(window.finish(second, true).has_value());
    CHECK(window.committed_count() == 0);
    CHECK(window.finish(first, true).has_value());
    CHECK(window.committed_count() == 100);
    CHECK(window.is_empty());
}

TEST_CASE("a failure ends overlapping until a commit succeeds") {
    commit_window window;
    const auto first = window.start(100, now);
    const auto second = window.start(200, now);
    window.start(300, now);
    window.finish(first, false);
    CHECK(window.committed_count() == 0);
    CHECK_FALSE(window.can_overlap(past));
    window.finish(second, true);
    CHECK(window.committed_count() == 200);
    CHECK(window.can_overlap(past));
}

TEST_CASE("commits do not pile up behind a silent coordinator") {
    commit_window window;
    window.start(1, now);
    CHECK_FALSE(window.can_overlap(now));
    for (std::uint64_t count = 2; count <= commit_window::max_commits; ++count) window.start(count, now);
    CHECK_FALSE(window.can_overlap(past));
}
