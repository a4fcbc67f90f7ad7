// The definition of a route's health, with given reports and times.
#include "host/server/health/health_tracker.hpp"

#include <doctest/doctest.h>

namespace mqb::host {

namespace {

using namespace std::chrono_literals;

struct health_rig {
    health_rig() {
        shown.state = core::route_state::running;
        shown.since = now.wall;
        shown.has_connected = true;
    }

    // One sample, two seconds after the previous one.
    void tick(std::uint64_t delivered = 0, std::uint64_t dead = 0) {
        now.steady += 2s;
        now.wall += 2s;
        shown.totals.received += delivered + dead;
        shown.totals.delivered += delivered;
        shown.totals.dead_lettered += dead;
        tracker.sample(route, now);
    }

    void pass(std::chrono::seconds time, std::uint64_t delivered = 0, std::uint64_t dead = 0) {
        for (auto elapsed = 0s; elapsed < time; elapsed += 2s) tick(delivered, dead);
    }

    [[nodiscard]] health_verdict verdict() const { return tracker.verdict(route, now); }
    // With "!" if it needs attention.
    [[nodiscard]] std::string health() const { return std::string{health_name(verdict().value)} + (verdict().needs_attention ? "!" : ""); }

    health_time now{std::chrono::steady_clock::time_point{1h}, std::chrono::system_clock::time_point{1'800'000'000s}};
    route_report route{"r", {}};
    core::route_snapshot& shown = route.snapshot;
    health_tracker tracker;
};

}  // namespace

TEST_CASE_FIXTURE(health_rig, "a route is ok while messages move, and idle ten seconds later") {
    CHECK(health() == "idle");
    CHECK(verdict().since == shown.since);
    tick(5);
    CHECK(health() == "ok");
    pass(8s);
    CHECK(health() == "ok");
    tick();
    CHECK(health() == "idle");
    shown.totals.in_flight = 1;
    CHECK(health() == "ok");
}

TEST_CASE_FIXTURE(health_rig, "a route that dead-letters everything needs attention, and recovers when messages are delivered") {
    pass(10s, 100);
    const auto began = now.wall;
    pass(60s, 0, 100);
    CHECK(health() == "dead_lettering!");
    CHECK(verdict().reason == "1500 of the last 1500 messages were dead-lettered");
    CHECK(verdict().since == began);
    pass(28s, 100);
    CHECK(health() == "dead_lettering!");
    tick(100);
    CHECK(health() == "ok");
}

TEST_CASE_FIXTURE(health_rig, "a rare dead letter in a busy route changes nothing, even if it is the last message") {
    pass(30s, 2);
    const auto since = verdict().since;
    for (int round = 0; round < 3; ++round) {
        tick(2, 1);
        CHECK(health() == "ok");
        pass(60s, 2);
    }
    CHECK(verdict().since == since);
    tick(0, 1);
    pass(10min);
    CHECK(health() == "idle");
}

TEST_CASE_FIXTURE(health_rig, "a failing route stays so between its rare messages, however many it delivered before") {
    tick(1'000'000);
    pass(5min);
    tick(0, 1);
    const auto since = verdict().since;
    for (int round = 0; round < 3; ++round) {
        pass(5min);
        CHECK(health() == "dead_lettering!");
        tick(0, 1);
    }
    CHECK(verdict().reason == "the last message was dead-lettered");
    CHECK(verdict().since == since);
    pass(5min);
    tick(1);
    CHECK(health() == "ok");
}

TEST_CASE_FIXTURE(health_rig, "a share of dead letters that hovers around the threshold does not flap") {
    pass(30s, 96, 4);
    CHECK(health() == "ok");
    pass(30s, 94, 6);
    CHECK(health() == "dead_lettering!");
    pass(30s, 96, 4);
    CHECK(health() == "dead_lettering!");
    pass(30s, 98, 2);
    CHECK(health() == "ok");
}

TEST_CASE_FIXTURE(health_rig, "filtered messages do not hide rejected ones") {
    shown.totals = {.received = 1002, .filtered = 1000, .rejected = 2};
    tick();
    CHECK(health() == "dead_lettering!");
    CHECK(verdict().reason == "2 of the last 2 messages were rejected");
}

TEST_CASE_FIXTURE(health_rig, "dead letters outlast the end of the input, until a replay delivers them") {
    tick(0, 3);
    shown.state = core::route_state::completed;
    pass(1min);
    CHECK(health() == "dead_lettering!");
    route.replayed = 3;
    tick();
    CHECK(health() == "ended");
}

TEST_CASE_FIXTURE(health_rig, "a verdict between two samples has the date that the next sample keeps") {
    pass(20s);
    shown.totals.received = shown.totals.delivered = 1;
    now.wall += 1s;
    const health_verdict early = verdict();
    pass(4s, 1);
    CHECK(early.value == health_value::ok);
    CHECK(verdict().since == early.since);
}

TEST_CASE_FIXTURE(health_rig, "failed attempts need attention only if nothing is delivered, and silence does not end them") {
    shown.totals.received = shown.totals.nacked = route.retries = 1;
    shown.cause = "output: status 503";
    tick();
    CHECK(health() == "retrying");
    CHECK(verdict().reason == "the last attempt failed");
    CHECK(verdict().error == "output: status 503");
    pass(10min);
    CHECK(health() == "retrying!");
    tick(1);
    CHECK(health() == "ok");
}

TEST_CASE_FIXTURE(health_rig, "a retry that has succeeded is forgotten, and a rare one is not shown") {
    route.retries = 3;
    tick(1);
    CHECK(health() == "retrying");
    CHECK(verdict().reason == "3 of the last 4 attempts failed");
    pass(30s);
    CHECK(health() == "idle");
    tick(100);
    ++route.retries;
    tick(100);
    CHECK(health() == "ok");
}

TEST_CASE_FIXTURE(health_rig, "waiting messages count in the store and in memory") {
    tracker.note_stored(2, "status 409");
    shown.in_memory.count = 1;
    pass(1min, 10);
    CHECK(health() == "retrying");
    CHECK(verdict().reason == "3 messages wait for another attempt");
    CHECK(verdict().error == "status 409");
    tracker.note_stored(0, {});
    shown.in_memory.count = 0;
    CHECK(health() == "ok");
}

TEST_CASE_FIXTURE(health_rig, "a stall is dated by the engine, and is an outage only if no message is to blame") {
    pass(1min, 10);
    shown.stall = core::route_stall{.waits_for = core::wait_reason::message, .since = now.wall - 10s, .error = "status 500"};
    CHECK(health() == "stalled!");
    CHECK(verdict().since == shown.stall->since);
    CHECK(verdict().error == "status 500");
    shown.stall->waits_for = core::wait_reason::connection;
    CHECK(health() == "disconnected!");
    shown.stall->can_skip = true;
    CHECK(health() == "stalled!");
    shown.stall.reset();
    CHECK(health() == "ok");
}

TEST_CASE_FIXTURE(health_rig, "a route that is blocked in a plugin is stalled after ten seconds without progress") {
    route.blocked = "blocked in file.send";
    pass(1min, 1);
    CHECK(health() == "ok");
    pass(12s);
    CHECK(health() == "stalled!");
    CHECK(verdict().reason == "it is blocked in file.send");
}

TEST_CASE_FIXTURE(health_rig, "a step that keeps its messages for five minutes stalls the route, unless waiting is its job") {
    shown.totals.received = shown.totals.in_flight = 5;
    shown.limits = {{"step", "steps[0]", "delay", 100}};
    pass(10min);
    CHECK(health() == "ok");
    shown.limits.front().type = "lookup";
    pass(5min);
    CHECK(health() == "ok");
    tick();
    CHECK(health() == "stalled!");
}

TEST_CASE_FIXTURE(health_rig, "a start that takes ten seconds is an outage") {
    shown.state = core::route_state::starting;
    shown.has_connected = false;
    pass(8s);
    CHECK(health() == "starting");
    tick();
    CHECK(health() == "disconnected!");
    CHECK(verdict().reason == "it has not connected yet");
}

TEST_CASE_FIXTURE(health_rig, "an outage, a pause and a failure outrank dead letters at once") {
    tick(0, 10);
    shown.cause = "why";
    shown.state = core::route_state::reconnecting;
    CHECK(health() == "disconnected!");
    shown.state = core::route_state::paused;
    CHECK(health() == "paused!");
    CHECK(verdict().error.empty());
    shown.code = core::cause_code::too_many_dead_letters;
    CHECK(verdict().reason == "too many dead letters in a row");
    shown.state = core::route_state::failed;
    CHECK(health() == "failed!");
    CHECK(verdict().error == "why");
}

TEST_CASE_FIXTURE(health_rig, "a standby needs attention only if no holder has been known for a while") {
    shown.state = core::route_state::starting;
    route.is_standby = route.is_held_elsewhere = true;
    pass(1min);
    CHECK(health() == "standby");
    route.is_held_elsewhere = false;
    pass(30s);
    CHECK(health() == "standby");
    tick();
    CHECK(health() == "standby!");
}

TEST_CASE_FIXTURE(health_rig, "a mirror needs attention when a table gets no changes") {
    route.tables = R"({"tables":[{"state":"in_step"},{"state":"copying"}]})";
    tick(1);
    CHECK(health() == "ok");
    route.tables = R"({"tables":[{"state":"in_doubt"},{"state":"in_doubt"}]})";
    tick(1);
    CHECK(health() == "out_of_step");
    route.tables = R"({"tables":[{"state":"in_doubt"},{"state":"set_aside"}]})";
    tick(1);
    CHECK(health() == "out_of_step!");
    CHECK(verdict().reason == "1 table is set aside");
}

TEST_CASE_FIXTURE(health_rig, "a route shares the stall of its replay, and a pause for a replay needs no attention") {
    shown.state = core::route_state::paused;
    route.health = verdict();
    add_replay_health({health_value::ok}, route);
    CHECK(route.health.value == health_value::paused);
    CHECK_FALSE(route.health.needs_attention);
    add_replay_health({health_value::stalled, true, "the output does not respond"}, route);
    CHECK(route.health.value == health_value::stalled);
    CHECK(route.health.needs_attention);
    CHECK(route.health.reason == "its replay is held up, because the output does not respond");
}

}  // namespace mqb::host
