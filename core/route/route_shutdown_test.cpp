#include "core/route/route_shutdown.hpp"

#include <doctest/doctest.h>

using namespace mqb::core;

namespace {

struct shutdown_rig {
    void wait_ms(std::uint64_t milliseconds) {
        clock.advance_to(clock.now_steady() + milliseconds * 1'000'000);
        box.deliver_all();
    }

    mailbox box;
    manual_timers clock{box};
    int cancellations = 0;
    route_shutdown shutdown{clock, std::chrono::milliseconds{1000}, [this] { ++cancellations; }};
};

}  // namespace

TEST_CASE_FIXTURE(shutdown_rig, "calls are cancelled once after four fifths of the shutdown timeout, and given up at its end") {
    shutdown.start_timer();
    wait_ms(799);
    shutdown.start_timer();
    CHECK_FALSE(shutdown.is_late());
    wait_ms(1);
    CHECK(shutdown.drops_unsent());
    CHECK(cancellations == 1);
    wait_ms(199);
    CHECK_FALSE(shutdown.is_too_late());
    wait_ms(1);
    CHECK(shutdown.is_too_late());
    CHECK(cancellations == 1);
    CHECK_FALSE(shutdown.is_timer_pending());
}

TEST_CASE_FIXTURE(shutdown_rig, "a cancelled shutdown timer is pending until it is delivered, and makes nothing late") {
    shutdown.start_timer();
    shutdown.cancel_timer();
    CHECK(shutdown.is_timer_pending());
    wait_ms(2000);
    CHECK_FALSE(shutdown.is_timer_pending());
    CHECK_FALSE(shutdown.is_late());
}

TEST_CASE_FIXTURE(shutdown_rig, "a shutdown never returns to an earlier phase, and keeps its causes") {
    shutdown.begin_emptying();
    CHECK_FALSE(shutdown.is_stopping());
    shutdown.begin_finishing();
    CHECK(shutdown.is_stopping());
    CHECK_FALSE(shutdown.is_hurrying());
    shutdown.fail();
    shutdown.begin_finishing();
    CHECK(shutdown.is_hurrying());
    shutdown.end();
    shutdown.fail();
    CHECK(shutdown.has_ended());
    CHECK(shutdown.empties_source());
    CHECK(shutdown.has_failed());
}
