#include <mqb/base/growing_window.hpp>

#include <doctest/doctest.h>

using namespace std::chrono_literals;
using mqb::base::growing_window;

TEST_CASE("a window that limits the rate grows to its ceiling, and a pause takes it back") {
    growing_window window(8, 32);
    auto now = 0ms;
    for (const std::uint32_t expected : {8U, 16U, 32U, 32U}) {
        now += 40ms;
        window.note_confirmed(window.size(), 40ms, now);
        CHECK(window.size() == expected);
    }
    window.note_confirmed(1, 40ms, now + 160ms);
    CHECK(window.size() == 8);
}

TEST_CASE("a distant server that is slow does not raise the window") {
    growing_window window(8, 32);
    for (auto now = 0ms; now < 2s; now += 25ms) {
        window.note_confirmed(1, 40ms, now);
        CHECK(window.size() == 8);
    }
}

TEST_CASE("a window needs both a distant server and a ceiling to grow") {
    growing_window near(8, 32);
    near.note_confirmed(100, 4ms, 0ms);
    CHECK(near.size() == 8);
    growing_window fixed(8, 0);
    fixed.note_confirmed(100, 40ms, 0ms);
    CHECK(fixed.size() == 8);
}
