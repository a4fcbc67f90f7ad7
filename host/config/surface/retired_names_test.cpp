// The errors about retired names, with rows of the real table. tests/end-to-end/retired_names_test.py tries every row with its plugin.
#include "host/config/surface/planned_type.hpp"

namespace {

using namespace mqb::config;

fakes::extra_type mqtt() {
    return {"mqtt", R"({"type": "object", "required": ["topic"], "properties": {
  "topic": {"type": "string"},
  "resume": {"type": "boolean"},
  "clean_session": {"type": "boolean", "x-mqb-sides": ["publisher"]},
  "envelope": {"type": "boolean"},
  "max_in_flight": {"type": "integer"},
  "keep_alive": {"type": "string", "x-mqb-duration": 1000},
  "session_expiry": {"type": "string", "x-mqb-duration": 1000},
  "connect_timeout": {"type": "string", "x-mqb-duration": 1}}})"};
}

fakes::extra_type object_store() {
    return {"object_store", R"({"type": "object", "properties": {
  "format": {"type": "string", "enum": ["envelope", "envelope_json", "lines"]}}})"};
}

std::string error_of(const std::string& options) { return mqtt().input_error("topic: t, " + options); }

}  // namespace

TEST_CASE("a retired name gives one error with the text to write") {
    CHECK(error_of("max_inflight: 5") == R"(max_inflight: is a retired name; write "max_in_flight: 5")");
    CHECK(error_of("clean_session: true") == R"(clean_session: is a retired name; write "resume: false")");
    CHECK(error_of("session_expiry_interval: 120") == R"(session_expiry_interval: is a retired name; write "session_expiry: 2m")");
    CHECK(error_of("max_inflight: 5, max_in_flight: 6") == R"(max_inflight: is a retired name; write "max_in_flight: 5")");
    CHECK(error_of("delayed_ack: true") == "delayed_ack: is a retired option; it had no effect, so remove this option");
}

TEST_CASE("a name with a unit of time is retired wherever the name without it is a duration") {
    CHECK(error_of("connect_timeout_ms: 1500") == R"(connect_timeout_ms: is a retired name; write "connect_timeout: 1500ms")");
    CHECK(error_of("connect_timeout_ms: 5s") == R"(connect_timeout_ms: is a retired name; write "connect_timeout: 5s")");
    CHECK(error_of("keep_alive_seconds: 3600") == R"(keep_alive_seconds: is a retired name; write "keep_alive: 1h")");
    CHECK(error_of("max_in_flight_ms: 5").starts_with("max_in_flight_ms: unknown key"));
}

TEST_CASE("a retired value gives one error with the text to write") {
    CHECK(object_store().input_error("format: normal") == R"(format: has a retired value; write "format: envelope")");
    CHECK(object_store().input_options("format: envelope") == R"({"format":"envelope"})");
}

TEST_CASE("a null that kept an earlier default gives one error with that default") {
    const std::string text = ": null no longer selects the earlier default; write ";
    CHECK(error_of("envelope: null") == "envelope" + text + R"("envelope: true")");
    CHECK(mqtt().input_error("topic: null") == "topic" + text + R"("topic: r")");
    CHECK(mqtt().input_options("topic: t, envelope: ").starts_with(R"({"topic":"t")"));  // an empty value was never such a pin
}

TEST_CASE("a null means none beside an option that takes its place") {
    const fakes::extra_type amqp{"amqp", R"({"type": "object", "properties": {
      "queue": {"type": "string"}, "routing_key": {"type": "string"}}})"};
    CHECK(amqp.input_options("queue: null, routing_key: k") == R"({"routing_key":"k"})");
    CHECK(amqp.input_error("queue: null, routing_key: null").starts_with("queue: null no longer selects the earlier default"));
}

TEST_CASE("a name is retired only for the types that had it") {
    const fakes::extra_type other{"other", mqtt().schema};
    CHECK(other.input_error("topic: t, max_inflight: 5").starts_with("max_inflight: unknown key"));
    CHECK(other.as_input("topic: t, envelope: null").lines == fakes::lines{});
}

TEST_CASE("a name that is retired on one side stays valid on the other") {
    CHECK(mqtt().as_output("topic: t, clean_session: true").lines == fakes::lines{});
}

TEST_CASE("the error does not show a secret") {
    const fakes::extra_type http{"http", R"({"type": "object", "properties": {"token": {"type": "string", "x-mqb-secret": true}}})"};
    CHECK(http.input_error("bearer_token: hunter2") == R"(bearer_token: is a retired name; write "token")");
}

TEST_CASE("each retired key of a route or a file gives one error") {
    const std::vector<std::pair<std::string, std::string>> rows = {
        {"log_level: debug", R"(log_level: is a retired name; write "log: {level: debug}")"},
        {"logger: json", R"(logger: is a retired name; write "log: {format: json}")"},
        {"ui_addr: x", "ui_addr: is a retired option; remove this option"},
        {"required_delivery: at_least_once", R"(required_delivery: is a retired name; write "require: [at_least_once]")"},
        {"shutdown_timeout_ms: 2000", R"(shutdown_timeout_ms: is a retired name; write "shutdown_timeout: 2s")"},
        {"dead_letters: {max_age_ms: 60000}", R"(dead_letters.max_age_ms: is a retired name; write "max_age: 1m")"},
        {"journal: {max_age_ms: 60000}", R"(journal.max_age_ms: is a retired name; write "max_age: 1m")"},
    };
    for (const auto& [line, error] : rows)
        CHECK(mqtt().plan_file(line + "\ninput: {queue: {}}\noutput: {sink: {}}\n").lines == fakes::lines{error});
    CHECK(mqtt().plan_file("shutdown_timeout_ms: 1\nroutes: {}").lines ==
          fakes::lines{R"(shutdown_timeout_ms: is a retired name; write "shutdown_timeout: 1ms")"});
}
