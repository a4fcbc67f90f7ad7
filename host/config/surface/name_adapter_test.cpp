// A released plugin declares its options under other names than route files use, and its surface has rules for editions.
#include "host/config/surface/planned_type.hpp"

namespace {

using namespace mqb::config;

constexpr const char* properties = R"({"type": "object", "properties": {
  "url": {"type": "string"},
  "group_id": {"type": "string", "x-mqb-sides": ["consumer"]},
  "query_timeout_ms": {"type": "integer", "minimum": 1000},
  "lease_seconds": {"type": "integer"},
  "max_message_size": {"type": "integer", "x-mqb-size": true},
  "no_declare_queue": {"type": "boolean", "default": false},
  "shared": {"type": "boolean", "x-mqb-warnings": [{"text": "has no effect; it is accepted for compatibility with mq-bridge"}]},
  "tls": {"type": "object", "properties": {"required": {"type": "boolean"}}}})";

fakes::extra_type without_surface() { return {"released", std::string{properties} + '}'}; }

fakes::extra_type released() {
    return {"released", std::string{properties} + R"json(, "x-mqb-surface": {
  "names": [{"name": "url", "option": "url", "list": true},
            {"name": "resume", "side": "input", "schema": {"type": "boolean"}, "conflicts": ["group_id"]}],
  "rules": [
    {"edition": 1, "option": "url", "ask": "is missing"},
    {"edition": 2, "option": "group_id", "when": "resume != false", "expression": "place.reader", "needs_route_name": true, "effect": "a"},
    {"edition": 2, "side": "input", "option": "no_declare_queue", "value": true, "effect": "b"},
    {"option": "group_id", "position": "{source: url, name: group_id}"}]}})json"};
}

}  // namespace

TEST_CASE("a released plugin receives the manual's names, durations and sizes in its own form, with or without a surface") {
    for (const fakes::extra_type& type : {released(), without_surface()})
        CHECK(type.input_options("group: g, request_timeout: 1m30s, lease: 2h, max_message_bytes: 10MB, create: false, tls: true") ==
              R"({"group_id":"g","query_timeout_ms":90000,"lease_seconds":7200,"max_message_size":10000000,)"
              R"("no_declare_queue":true,"tls":{"required":true}})");
    CHECK(released().input_options("url: [a, b]").starts_with(R"({"url":"a,b",)"));
}

TEST_CASE("a wrong use of an adapted name gives one error with the fix") {
    const std::vector<std::pair<std::string, std::string>> rows = {
        {"request_timeout: 5000", "request_timeout: must be a duration with a unit, such as 500ms, 5s, 10m, 2h or 7d"},
        {"request_timeout: 5ms", "request_timeout: must be at least 1s"},
        {"lease: 1500ms", "lease: must be a whole number of seconds"},
        {"create: maybe", "create: must be true or false"},
        {"group: a, group_id: b", R"(group: is another name for "group_id", which is also set; remove one of them)"},
        {"resume: false, group_id: b", R"(resume: cannot be combined with "group_id"; remove one of them)"},
        {"resume: false, group: b", R"(resume: cannot be combined with "group"; remove one of them)"},
        {"query_timeout_ms: 5000", R"(query_timeout_ms: is a retired name; write "request_timeout: 5s")"},
        {"query_timeout_ms: 5s", R"(query_timeout_ms: takes a number without a unit; write "request_timeout: 5s")"},
        {"no_declare_queue: true", R"(no_declare_queue: is a retired name; write "create: false")"},
        {"shared: true", "shared: has no effect; remove this option"},
        {"timeout: 1s", R"(timeout: unknown key (did you mean "request_timeout"?))"},
    };
    for (const auto& [options, error] : rows) CHECK(released().input_error(options) == error);
}

TEST_CASE("a released plugin without a surface still takes the names of its schema") {
    CHECK(without_surface().input_options("lease_seconds: 1") == R"({"lease_seconds":1,"no_declare_queue":false})");
}

TEST_CASE("the rules of a released plugin for edition 2 apply, and those for edition 1 do not") {
    CHECK(released().input_options("") == R"({"group_id":"r","no_declare_queue":true})");
    CHECK(released().input_options("resume: false") == R"({"no_declare_queue":true})");
    CHECK(released().input_options("group: null, create: null") == R"({"no_declare_queue":false})");
}

TEST_CASE("the position of a released plugin names the option as route files write it") {
    const reader_position position = released().as_input("url: a").routes.at(0).positions.at(0);
    CHECK(position.name == "r");
    CHECK(position.option == "group");
}
