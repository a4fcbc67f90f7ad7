// The forms in which a route file may write an option that a schema declares.
#include "host/config/surface/planned_type.hpp"

namespace {

using namespace mqb::config;

fakes::extra_type broker() {
    return {"broker", R"json({"type": "object", "properties": {
  "url": {"type": "string", "x-mqb-comma-list": true, "x-mqb-aliases": ["brokers"]},
  "group": {"type": "string", "x-mqb-aliases": ["group_id", "durable"]},
  "topic": {"type": "string", "x-mqb-aliases": ["source"], "x-mqb-consumer-alias": "source"},
  "request_timeout": {"type": "string", "x-mqb-duration": 1, "minimum": 5, "maximum": 3600000},
  "lease": {"type": "string", "x-mqb-duration": 1000},
  "field": {"type": "string", "x-mqb-template": true, "x-mqb-field-name": true},
  "pages": {"type": "array", "items": {"type": "object", "properties": {
    "wait": {"type": "string", "x-mqb-duration": 1, "x-mqb-aliases": ["pause"]}}}},
  "tls": {"type": "object", "properties": {"required": {"type": "boolean"}}}},
  "x-mqb-surface": {"rules": [
    {"option": "lease", "when": "lease != null and lease > 7200000", "error": "is too long"},
    {"option": "group", "when": "url == 'a,b,c' and group == 'all'", "error": "is reserved"}]}})json"};
}

}  // namespace

TEST_CASE("a plugin receives a duration in milliseconds") {
    CHECK(broker().input_options("request_timeout: 1m30s, lease: 2h") == R"({"request_timeout":90000,"lease":7200000})");
    CHECK(broker().input_options("request_timeout: 5ms") == R"({"request_timeout":5})");
    CHECK(broker().input_options("request_timeout: 1h") == R"({"request_timeout":3600000})");
    CHECK(broker().input_options("pages: [{wait: 1.5s}]") == R"({"pages":[{"wait":1500}]})");

    const fakes::extra_type timer{"timer", R"({"properties": {"every": {"type": "string", "x-mqb-duration": 1, "default": "2s"}}})"};
    CHECK(timer.input_options("") == R"({"every":2000})");
}

TEST_CASE("a duration needs a unit, and must fit the range and the step of its option") {
    const std::string no_unit = "request_timeout: must be a duration with a unit, such as 500ms, 5s, 10m, 2h or 7d";
    for (const std::string value : {"5000", "soon", "''", "5 parsecs"}) CHECK(broker().input_error("request_timeout: " + value) == no_unit);
    CHECK(broker().input_error("request_timeout: [5s]") == "request_timeout: a list is not valid here; expected duration");
    CHECK(broker().input_error("request_timeout: 4ms") == "request_timeout: must be at least 5ms");
    CHECK(broker().input_error("request_timeout: 61m") == "request_timeout: must be at most 1h");
    CHECK(broker().input_error("request_timeout: 5.5ms") == "request_timeout: must be a whole number of milliseconds");
    CHECK(broker().input_error("lease: 1500ms") == "lease: must be a whole number of seconds");
}

TEST_CASE("a plugin receives an alias under the name of its option") {
    CHECK(broker().input_options("group_id: g") == R"({"group":"g"})");
    CHECK(broker().input_options("pages: [{pause: 1s}]") == R"({"pages":[{"wait":1000}]})");
}

TEST_CASE("two names of one option give one error") {
    const std::string advice = ", which is also set; remove one of them";
    CHECK(broker().input_error("group_id: a, group: b") == R"(group_id: is another name for "group")" + advice);
    CHECK(broker().input_error("durable: a, group_id: b") == R"(group_id: is another name for "durable")" + advice);
}

TEST_CASE("an output does not take the alias of an input") {
    CHECK(broker().input_options("source: t") == R"({"topic":"t"})");
    CHECK(broker().as_output("source: t").lines == fakes::lines{"routes.r.output.broker.source: only for an input"});
}

TEST_CASE("a list is joined with commas where the schema allows it") {
    CHECK(broker().input_options("url: [a, b]") == R"({"url":"a,b"})");
    CHECK(broker().input_options("brokers: [a]") == R"({"url":"a"})");
    CHECK(broker().input_options("url: 'a,b'") == R"({"url":"a,b"})");
    CHECK(broker().input_error("url: [a, [b]]") == "url: a list is not valid here; expected string");
    CHECK(broker().input_error("topic: [a, b]") == "topic: a list is not valid here; expected string");
}

TEST_CASE("a text without tokens names a field of the payload where the schema says so") {
    CHECK(broker().input_options("field: order.id") == R"({"field":"${payload:order.id}"})");
    CHECK(broker().input_options("field: ''") == R"({"field":""})");
    CHECK(broker().input_options("field: 'x-${metadata:k}'") == R"({"field":"x-${metadata:k}"})");
}

TEST_CASE("tls takes a boolean") {
    CHECK(broker().input_options("tls: true") == R"({"tls":{"required":true}})");
    CHECK(broker().input_options("tls: false") == "{}");
}

TEST_CASE("rules read milliseconds, joined lists and resolved aliases, and report under the written name") {
    CHECK(broker().input_error("lease: 3h") == "lease: is too long");
    CHECK(broker().input_error("brokers: [a, b, c], durable: all") == "durable: is reserved");
}
