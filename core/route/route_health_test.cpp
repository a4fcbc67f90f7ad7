#include "core/route/route_health.hpp"

#include "core/route/losses.hpp"
#include "core/route/route_parts_test.hpp"

using namespace mqb::core;

TEST_CASE_FIXTURE(parts_rig, "an outage outranks a pause in the published state") {
    health.note_startup_ended(true);
    CHECK(snapshot().state == route_state::running);
    health.note_disconnected("connection reset");
    health.pause("too many dead letters");
    CHECK(snapshot().state == route_state::reconnecting);
    CHECK(snapshot().cause == "connection reset");
    health.note_reconnected();
    CHECK(snapshot().state == route_state::paused);
    CHECK(snapshot().cause == "too many dead letters");
    health.resume();
    CHECK(snapshot().state == route_state::running);
    CHECK(log.texts == lines{"connection reset", "paused: too many dead letters", "resumed"});
}

TEST_CASE_FIXTURE(parts_rig, "an outage that an endpoint reports once is logged each minute until it ends") {
    health.note_link_state("input.source", link_state::down, "refused");
    wait_ms(59'999);
    CHECK(log.texts == lines{"refused (retrying)"});
    wait_ms(1);
    CHECK(log.texts == lines{"refused (retrying)", "refused (retrying)"});
    health.note_link_state("input.source", link_state::up, "");
    wait_ms(60'000);
    CHECK(log.texts == lines{"refused (retrying)", "refused (retrying)", "input.source connected after 60 s"});
    CHECK(health.is_at_rest());
}

TEST_CASE_FIXTURE(parts_rig, "a refused connection points to the address only until the endpoint has connected") {
    health.note_link_state("input.source", link_state::down, "Connection refused");
    CHECK(log.texts == lines{"Connection refused (retrying); check the address, and that the server is running"});
    health.note_link_state("input.source", link_state::up, "");
    wait_ms(60'000);
    health.note_link_state("input.source", link_state::down, "Connection refused");
    CHECK(log.texts.back() == "Connection refused (retrying)");
}

TEST_CASE_FIXTURE(parts_rig, "retries are logged every five seconds, and so is the recovery after as long") {
    health.note_retry({.reason = "full"});
    wait_ms(4999);
    health.note_retry({.reason = "still full"});
    CHECK(snapshot().cause == "output: still full");
    wait_ms(1);
    health.note_retry({.reason = "", .messages = 2, .is_in_place = true});
    health.note_send_succeeded();
    CHECK(log.texts ==
          lines{"a message will be retried: full", "2 messages will be sent again", "output.sink accepts messages again after 5 s"});
    CHECK_FALSE(health.is_in_trouble());
    CHECK(snapshot().cause.empty());
}

TEST_CASE_FIXTURE(parts_rig, "dead letters within ten seconds of a warning are counted in the next one") {
    const failure_note last;
    health.note_dead_letters(1, last);
    health.note_dead_letters(2, last);
    health.note_dead_letters(3, last);
    CHECK_FALSE(health.is_at_rest());
    wait_ms(10'000);
    CHECK(log.texts ==
          lines{"1 message was dead-lettered (see `mqbridge dlq list`)", "5 messages were dead-lettered (see `mqbridge dlq list`)"});
    CHECK(health.is_at_rest());
}

TEST_CASE("only a pause with the code for unwritable dead letters awaits them, whatever its text") {
    parts_rig rig;
    rig.health.note_startup_ended(true);
    rig.health.pause(std::string{unwritable_dead_letters}, cause_code::too_many_dead_letters);
    CHECK_FALSE(rig.snapshot().awaits_dead_letters);
    rig.health.pause("disk full", cause_code::dead_letters_unwritable);
    CHECK(rig.snapshot().awaits_dead_letters);
    rig.health.resume();
    CHECK(rig.snapshot().code == cause_code::other);
}

TEST_CASE_FIXTURE(parts_rig, "a loss is counted after other counts have used up the names") {
    for (int number = 0; number < 100; ++number) context.status.add_count("other_" + std::to_string(number), 1);
    for (const char* name : {"source_gaps", "messages_missed", "messages_lost", "rows_with_lost_cells"}) context.status.add_count(name, 2);
    CHECK(losses_of(snapshot()) == "2 gaps in the source, 2 missed messages, 2 discarded messages");
    CHECK(context.status.has_count("rows_with_lost_cells"));
    CHECK_FALSE(context.status.has_count("other_99"));
}
