#include "core/route/path/retry_order.hpp"

#include <doctest/doctest.h>

using namespace mqb::core;

namespace {

struct order_rig {
    // A flight of one message, whose send has just ended with this result.
    flight& failed(std::uint64_t sequence, send_result result) {
        flight& created = flights.take([](flight&) {});
        created.sequence = sequence;
        created.at = flight::stage::pausing;
        created.outcomes.emplace_back().set(result);
        created.tried = {result == send_result::unsent ? 0U : 1U};
        return created;
    }

    call_pool<flight> flights;
    retry_order order{/*pipelines=*/true};
};

}  // namespace

TEST_CASE_FIXTURE(order_rig, "after a failure nothing is sent until all sends are back and rested, and then the oldest goes first") {
    flight& second = failed(2, send_result::again);
    flight& third = failed(3, send_result::unsent);
    order.note_send_started();
    order.note_failure();
    CHECK(order.schedule(third, flights) == 0);
    CHECK_FALSE(order.may_send());
    order.note_send_ended();
    second.timer.pending = true;
    CHECK(order.schedule(second, flights) == 50'000'000);
    CHECK_FALSE(order.may_send());
    second.timer.pending = false;
    CHECK(order.may_send());
    CHECK(&order.take_oldest() == &second);
    CHECK(&order.take_oldest() == &third);
}

TEST_CASE_FIXTURE(order_rig, "a backoff doubles up to five seconds, and yields to a longer delay that the output asks for") {
    flight& only = failed(1, send_result::again);
    CHECK(order.schedule(only, flights) == 50'000'000);
    CHECK(order.schedule(only, flights) == 100'000'000);
    only.tries = 40;
    CHECK(order.schedule(only, flights) == 5'000'000'000);
    only.send.delay_ns = 9'000'000'000;
    CHECK(order.schedule(only, flights) == 9'000'000'000);
}

TEST_CASE_FIXTURE(order_rig, "the flights behind a message that was set aside need no backoff") {
    order.note_set_aside();
    order.note_failure();
    CHECK(order.schedule(failed(2, send_result::unsent), flights) == 0);
}

TEST_CASE_FIXTURE(order_rig, "a returned message ends all sending only if gaps are forbidden") {
    order.note_returned();
    CHECK(order.may_send());
    order.forbid_gaps();
    order.note_returned();
    order.forbid_gaps();
    CHECK_FALSE(order.may_send());
}

TEST_CASE("a route that does not pipeline goes on sending after a failure") {
    retry_order order{/*pipelines=*/false};
    order.note_send_started();
    order.note_failure();
    CHECK(order.may_send());
}
