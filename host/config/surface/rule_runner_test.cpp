// The rules of a surface: defaults, facts and positions.
#include "host/config/surface/planned_type.hpp"

namespace {

using namespace mqb::config;

fakes::extra_type broker() {
    return {"broker", R"json({"type": "object", "properties": {
  "url": {"type": "string"},
  "group": {"type": "string", "x-mqb-sides": ["consumer"], "x-mqb-aliases": ["durable"]},
  "resume": {"type": "boolean", "x-mqb-sides": ["consumer"]},
  "split": {"type": "boolean"},
  "source_metadata": {"type": "boolean"}},
  "x-mqb-surface": {"rules": [
    {"side": "output", "fact": "partitioned"},
    {"side": "input", "when": "url == 'db'", "fact": "capture"},
    {"option": "group", "when": "resume == true", "expression": "place.reader", "replaces_null": true},
    {"option": "group", "when": "resume == null", "expression": "place.reader", "needs_route_name": true},
    {"side": "input", "option": "split", "when": "url == 'db' and 'partitioned' in route.output", "value": true},
    {"option": "group", "position": "{source: url, name: group, one_reader: url == 'db'}"}]}})json"};
}

}  // namespace

TEST_CASE("a rule gives its default to an option that is not set under any of its names") {
    CHECK(broker().input_options("") == R"({"group":"r"})");
    CHECK(broker().input_options("group: ") == R"({"group":"r"})");
    CHECK(broker().input_options("durable: d") == R"({"group":"d"})");
    CHECK(broker().input_options("resume: false") == R"({"resume":false})");
}

TEST_CASE("null turns a default off, unless the rule replaces it") {
    CHECK(broker().input_options("group: null") == "{}");
    CHECK(broker().input_options("durable: null") == "{}");
    CHECK(broker().input_options("group: null, resume: true") == R"({"group":"r","resume":true})");
}

TEST_CASE("a default that is the route's name needs a named route") {
    const fakes::lines found = broker().plan_file("{input: {broker: {}}, output: {sink: {}}}").lines;
    REQUIRE(found.size() == 1);
    CHECK(found.front().starts_with("input.broker.group: is missing; set it, because only a route under"));
}

TEST_CASE("a default can depend on a branch of the other side") {
    CHECK(broker().input_options("url: db", "output: {spread: [{broker: {}}]}") == R"({"url":"db","group":"r","split":true})");
    CHECK(broker().input_options("url: db", "ordered: false, output: {sink: {}}") == R"({"url":"db","group":"r"})");
}

TEST_CASE("a capture is ordered unless the route says otherwise") {
    CHECK(broker().as_input("url: db").routes.at(0).definition.keep_order);
    CHECK_FALSE(broker().as_input("url: queue").routes.at(0).definition.keep_order);
    CHECK_FALSE(broker().as_input("url: db", "ordered: false, output: {sink: {}}").routes.at(0).definition.keep_order);
}

TEST_CASE("a position has its name, whether that is a default, and whether it has one reader") {
    const reader_position by_default = broker().as_input("url: db").routes.at(0).positions.at(0);
    CHECK(by_default.name == "r");
    CHECK(by_default.option == "group");
    CHECK(by_default.is_default);
    CHECK(by_default.has_one_reader);
    const reader_position named = broker().as_input("url: queue, durable: d").routes.at(0).positions.at(0);
    CHECK(named.name == "d");
    CHECK_FALSE(named.is_default);
    CHECK_FALSE(named.has_one_reader);
}

TEST_CASE("reading the origin of messages turns source_metadata on") {
    CHECK(broker().input_options("", "output: {sink: {header: mqb.src.topic}}") == R"({"group":"r","source_metadata":true})");
}
