// The parts of the supervisor, each with runs that only record what they are told, and with given times.
#include "host/config/fake_types.hpp"
#include "host/server/supervisor/restart_rules.hpp"
#include "host/server/supervisor/supervisor.hpp"
#include "host/state/state_test.hpp"

#include <doctest/doctest.h>

#include <csignal>
#include <thread>

namespace mqb::host {

namespace {

using namespace std::chrono_literals;
using lines = std::vector<std::string>;

struct recording_log final : core::logger {
    [[nodiscard]] core::log_level lowest() const noexcept override { return core::log_level::debug; }
    void write(core::log_level, std::string_view, std::string_view, std::string_view text) noexcept override { written.emplace_back(text); }
    lines written;
};

struct recording_run final : route_run {
    void start(std::function<void()>) override { calls.emplace_back("start"); }
    void stop() override { calls.emplace_back("stop"); }
    void pause() override { calls.emplace_back("pause"); }
    void resume() override { calls.emplace_back("resume"); }
    void ask_lag(std::function<void()> told) override { lag_questions.push_back(std::move(told)); }
    void control_input(std::string, std::string, core::control_callback) override { calls.emplace_back("control"); }
    [[nodiscard]] core::route_snapshot snapshot() const override { return shown; }

    lines calls;
    std::vector<std::function<void()>> lag_questions;
    core::route_snapshot shown;
};

recording_run& give_run(watched_route& route, std::shared_ptr<const lease_term> term = {}) {
    auto run = std::make_unique<recording_run>();
    recording_run& given = *run;
    given.shown.state = core::route_state::running;
    route.run.handle = std::move(run);
    route.monitor = std::make_shared<route_monitor>(route.probes, std::move(term));
    return given;
}

recording_run& run_of(const watched_route& route) { return dynamic_cast<recording_run&>(*route.run.handle); }

void end_as(watched_route& route, core::route_state state) {
    run_of(route).shown.state = state;
    route.run.has_ended = true;
}

struct table_rig {
    table_rig() {
        types->endpoints.add("shared", std::make_shared<config::fakes::endpoint>("{}", 3, 0));
        types->endpoints.add("single", std::make_shared<config::fakes::endpoint>(R"({"x-mqb-exclusive":"path"})", 3, 0));
    }

    watched_route& add_idle(const std::string& name, const std::string& output = "shared") {
        watched_route& route = routes.add();
        route.types = types;
        route.plan.definition.name = name;
        route.plan.definition.input = {"shared", "{}", "input", {}, {}};
        route.plan.definition.output = {output, "{}", "output", {}, {}};
        route.plan.definition.shutdown_timeout = 10s;
        return route;
    }

    watched_route& add_running(const std::string& name, const std::string& output = "shared") {
        watched_route& route = add_idle(name, output);
        give_run(route);
        return route;
    }

    const steady_time now = steady_time{} + 1h;
    std::shared_ptr<config::known_types> types = std::make_shared<config::known_types>();
    recording_log log;
    route_table routes;
};

struct replay_rig : table_rig {
    core::result<watched_route*> admit(const std::string& name, const std::string& origin = "") {
        replay_options options;
        options.which.route = origin;
        return desk.admit(name, options, false, [this](const route_report& report) { ends.push_back(report.snapshot.cause); });
    }

    state::scratch_folder folder;
    core::result<host_state> kept = open_host_state(folder.path() / "state", scrubber{});
    replay_desk desk{routes, &kept.value(), log};
    lines ends;
};

// A coordinator that grants every claim. The thread of a lease may outlive its test, and shares this.
struct granting_coordinator : coordinator {
    granting_coordinator() {
        calls.hold = [](void*, mqb_claim*, mqb_text_sink) -> mqb_status { return MQB_OK; };
        calls.release = calls.hold;
        table = &calls;
    }
    mqb_coordinator calls{};
};

struct lease_rig : table_rig {
    lease_rig() {
        route.leases = std::make_shared<granting_coordinator>();
        lease_keeper::stand_by(route);
        while (!route.exclusive->claim->current().term) std::this_thread::yield();
    }

    watched_route& route = add_idle("orders");
    lease_keeper keeper{log};
};

}  // namespace

TEST_CASE_FIXTURE(table_rig, "the counters of a route continue in its next run, and nothing else of the old run does") {
    watched_route& route = add_running("orders");
    run_of(route).shown.totals.delivered = 3;
    stop_deadlines::on_stop_requested(route, now);
    end_as(route, core::route_state::stopped);
    route.reset_run();
    give_run(route).shown.totals.delivered = 4;
    CHECK(route.report().snapshot.totals.delivered == 7);
    CHECK(route.run.is_active());
    CHECK(route.run.deadline == no_deadline);
}

TEST_CASE_FIXTURE(table_rig, "a retired route leaves the table unless it is stuck") {
    add_running("gone").run.is_retired = true;
    watched_route& stuck = add_running("stuck");
    stuck.run.is_retired = true;
    stuck.run.stuck_cause = "blocked in slow.send";
    routes.remove_retired();
    CHECK(routes.routes() == std::vector{&stuck});
    CHECK(routes.find_living("stuck").error().text == R"(route "stuck" has ended: failed: blocked in slow.send)");
}

TEST_CASE_FIXTURE(table_rig, "the first signal stops the host, and only a separate second one ends the process") {
    host_stop stop{log};
    CHECK(stop.on_signal(SIGTERM, now) == host_stop::reaction::stop);
    CHECK(stop.on_signal(SIGINT, now + 99ms) == host_stop::reaction::none);
    CHECK(stop.on_signal(SIGINT, now + 100ms) == host_stop::reaction::exit);
    CHECK(log.written == lines{"SIGTERM: stopping", "second signal: exiting immediately"});
}

TEST_CASE_FIXTURE(table_rig, "a deferred stop is due once, when stops are no longer deferred") {
    host_stop stop{log};
    CHECK_FALSE(stop.set_deferred(true));
    CHECK_FALSE(stop.begin());
    CHECK_FALSE(stop.has_begun());
    CHECK(stop.set_deferred(false));
    CHECK_FALSE(stop.set_deferred(false));
    CHECK(stop.begin());
    CHECK(stop.on_signal(SIGINT, now) == host_stop::reaction::none);
}

TEST_CASE_FIXTURE(table_rig, "a stopped run is stuck after its shutdown timeout, which its progress extends") {
    const stop_deadlines deadlines{log};
    watched_route& route = add_running("orders");
    CHECK(deadlines.review(routes, false, now) == no_deadline);
    stop_deadlines::on_stop_requested(route, now);
    CHECK(deadlines.review(routes, true, now) == now + 11s);
    deadlines.on_stop_extended(route, now + 5s);
    CHECK(log.written == lines{"stopping: still delivering the messages in flight"});
    CHECK_FALSE(deadlines.give_up_if_late(route, now + 15s));
    CHECK(deadlines.give_up_if_late(route, now + 16s));
    CHECK(route.report().snapshot.cause == "did not stop in time");
    CHECK(route.run.is_abandoned());
    CHECK(routes.have_all_ended());
}

TEST_CASE_FIXTURE(table_rig, "no run is stuck while another stopping route still closes endpoints") {
    stop_deadlines deadlines{log};
    for (const char* name : {"slow", "closing"}) stop_deadlines::on_stop_requested(add_running(name), now);
    deadlines.on_endpoint_closed(routes.at("closing"), now + 10s);
    CHECK(deadlines.review(routes, true, now + 11s) == now + 13s);
}

TEST_CASE_FIXTURE(table_rig, "a blocked drain has a deadline only when nothing else runs, and progress moves it") {
    const stop_deadlines deadlines{log};
    watched_route& drain = add_running("drain");
    watched_route& other = add_running("other");
    drain.plan.definition.drain = true;
    stop_deadlines::on_blocked(drain, "blocked in slow.send", now);
    CHECK(deadlines.review(routes, false, now) == now + 1s);
    CHECK(deadlines.review(routes, false, now + 1s) == no_deadline);
    CHECK(log.written == lines{"blocked in slow.send"});
    end_as(other, core::route_state::completed);
    CHECK(deadlines.review(routes, false, now + 2s) == now + 12s);
    CHECK(deadlines.review(routes, false, now + 3s) == now + 12s);
    run_of(drain).shown.totals.received = 1;
    CHECK(deadlines.review(routes, false, now + 4s) == now + 14s);
}

TEST_CASE_FIXTURE(table_rig, "a restart waits for its time and for the end of the failed run") {
    watched_route& route = add_running("orders");
    route.run.restart_at = now + 1s;
    CHECK(take_due_restarts(routes, now).next == now + 1s);
    CHECK(take_due_restarts(routes, now + 1s).next == now + 1050ms);
    end_as(route, core::route_state::failed);
    const due_restarts due = take_due_restarts(routes, now + 1s);
    CHECK(due.routes == std::vector{&route});
    CHECK(due.next == no_deadline);
    CHECK(route.report().snapshot.counts.at("restarts") == 1);
}

TEST_CASE_FIXTURE(table_rig, "a draining forwarder ends after its feeder, and stops the feeder if it fails for good") {
    watched_route& feeder = add_running("orders");
    watched_route& forwarder = add_running("forwarder");
    forwarder.plan.feeder = "orders";
    CHECK_FALSE(draining_pair::of(forwarder, routes, false).has_value());
    forwarder.plan.definition.drain = true;
    const draining_pair pair = draining_pair::of(forwarder, routes, false).value();
    CHECK_FALSE(pair.may_forwarder_end());
    SUBCASE("the feeder ends") {
        end_as(feeder, core::route_state::completed);
        CHECK(pair.may_forwarder_end());
        CHECK_FALSE(draining_pair::of(forwarder, routes, true)->may_forwarder_end());
    }
    SUBCASE("the forwarder has completed too early") {
        end_as(forwarder, core::route_state::completed);
        CHECK(pair.needs_forwarder_again());
    }
    SUBCASE("the forwarder fails") {
        end_as(forwarder, core::route_state::failed);
        CHECK(pair.must_stop_feeder());
        forwarder.run.restart_at = now;
        CHECK_FALSE(pair.must_stop_feeder());
    }
}

TEST_CASE_FIXTURE(table_rig, "a pause reaches the run, or cancels the restart of a failed route") {
    const operator_pauses pauses{routes};
    watched_route& route = add_running("orders");
    CHECK(pauses.pause("orders").has_value());
    CHECK(pauses.resume("orders").has_value());
    end_as(route, core::route_state::failed);
    route.run.restart_at = now;
    CHECK(pauses.pause("orders").has_value());
    CHECK(run_of(route).calls == lines{"pause", "resume"});
    CHECK_FALSE(route.run.restart_at.has_value());
    CHECK(route.starts_paused);
}

TEST_CASE_FIXTURE(table_rig, "a lasting pause is kept for a route that does not exist yet") {
    operator_pauses pauses{routes};
    pauses.set_lasting("later", true);
    CHECK(pauses.is_lasting("later"));
    pauses.set_lasting("later", false);
    CHECK_FALSE(pauses.is_lasting("later"));
}

TEST_CASE_FIXTURE(table_rig, "overlapping callers share one round of questions about the lag") {
    boost::asio::io_context control;
    lag_survey survey{control, routes};
    const recording_run& run = run_of(add_running("orders"));
    int answers = 0;
    survey.ask([&] { ++answers; });
    survey.ask([&] { ++answers; });
    REQUIRE(run.lag_questions.size() == 1);
    CHECK(answers == 0);
    SUBCASE("the source answers") { run.lag_questions.front()(); }
    SUBCASE("the source never answers") {}
    control.run();
    CHECK(answers == 2);
    routes.remove(routes.at("orders"));  // its question refers to a timer of `control`
}

TEST_CASE_FIXTURE(replay_rig, "a replay borrows an output with one writer when the route is quiet, and gives it back") {
    watched_route& route = add_running("orders", "single");
    watched_route& replay = *admit("orders").value();
    CHECK(desk.take_turn(replay, replay.replay->requested_at) == replay_desk::turn::wait);
    run_of(route).shown.is_quiet = true;
    CHECK(desk.take_turn(replay, replay.replay->requested_at) == replay_desk::turn::start);
    lines expected{"pause", "resume"};
    SUBCASE("without an operator") {}
    SUBCASE("an operator pauses the route meanwhile") {
        CHECK(operator_pauses{routes}.pause("orders").has_value());
        expected = {"pause"};
    }
    replay_desk::finish(replay);
    replay_desk::finish(replay);
    CHECK(run_of(route).calls == expected);
    CHECK(ends.size() == 1);
}

TEST_CASE_FIXTURE(replay_rig, "a replay fails if its route does not become quiet") {
    const watched_route& route = add_running("orders", "single");
    watched_route& replay = *admit("orders").value();
    CHECK(desk.take_turn(replay, replay.replay->requested_at + 6s) == replay_desk::turn::failed);
    CHECK(ends.at(0).starts_with(R"(route "orders" still has messages in flight)"));
    CHECK(run_of(route).calls == lines{"pause", "resume"});
    CHECK(routes.replay_of(route) == nullptr);
}

TEST_CASE_FIXTURE(replay_rig, "dead letters have one replay at a time, which runs beside a route with a shared output") {
    const watched_route& route = add_running("orders");
    add_running("other");
    CHECK(desk.take_turn(*admit("orders").value(), now) == replay_desk::turn::start);
    CHECK(run_of(route).calls.empty());
    CHECK(admit("orders", "other").error().text == R"(a replay of route "orders" is already running)");
    CHECK(admit("other", "orders").error().text == R"(a replay of route "orders" is already running)");
}

TEST_CASE_FIXTURE(lease_rig, "a standby with its lease starts only when no replay and no gate holds it back") {
    CHECK(keeper.term_for_start(route, true) == nullptr);
    CHECK(route.report().snapshot.cause == "waiting for a replay to release the output");
    keeper.set_start_gate([](const deployed_route&, const auto&) { return std::string{"not yet"}; });
    CHECK(keeper.term_for_start(route, false) == nullptr);
    CHECK(route.report().snapshot.cause == "not yet");
    keeper.set_start_gate({});
    CHECK(keeper.term_for_start(route, false) != nullptr);
    CHECK(log.written == lines{"acquired the lease"});
}

TEST_CASE_FIXTURE(lease_rig, "a run that loses its lease yields once, and then its route stands by") {
    give_run(route, std::make_shared<lease_term>(15s));  // a term that was never extended
    CHECK(keeper.begin_yield_if_unleased(route));
    CHECK_FALSE(keeper.begin_yield_if_unleased(route));
    end_as(route, core::route_state::stopped);
    keeper.on_run_ended(route, run_of(route).shown, false);
    CHECK(route.report().is_standby);
    CHECK_FALSE(route.exclusive->is_yielding);
}

TEST_CASE_FIXTURE(lease_rig, "an ended route gives up its lease unless a reload replaces it") {
    const auto term = keeper.term_for_start(route, false);
    give_run(route, term);
    end_as(route, core::route_state::stopped);
    SUBCASE("it has ended by itself") {}
    SUBCASE("it is retired") { route.run.is_retired = true; }
    keeper.on_run_ended(route, run_of(route).shown, false);
    CHECK(route.exclusive.has_value() == route.run.is_retired);
    CHECK(term->is_over() != route.run.is_retired);
}

TEST_CASE_FIXTURE(table_rig, "a new run has the route's share of memory and has not been started") {
    boost::asio::io_context control;
    run_factory factory{control, nullptr, log};
    watched_route& route = add_idle("orders");
    route.plan.definition.byte_share = 4096;
    factory.create(route, nullptr, {});
    CHECK(route.run.buffer_budget == 4096);
    CHECK(route.monitor->byte_share(0) == 4096);
    CHECK(route.state() == core::route_state::starting);
    route.reset_run();
}

}  // namespace mqb::host
