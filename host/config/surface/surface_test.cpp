// The loader's part of editions: common names, rules and upgrade notes, with schemas of its own.
#include "host/config/planned_text.hpp"

#include <boost/json/parse.hpp>

namespace {

using namespace mqb::config;

constexpr std::string_view broker_properties = R"({"type": "object", "properties": {
  "url": {"type": "string"},
  "group_id": {"type": "string", "x-mqb-sides": ["consumer"]},
  "query_timeout_ms": {"type": "integer", "minimum": 1000},
  "lease_seconds": {"type": "integer"},
  "max_message_size": {"type": "integer", "x-mqb-size": true},
  "no_declare_queue": {"type": "boolean", "default": false},
  "split": {"type": "boolean"},
  "source_metadata": {"type": "boolean"},
  "shared": {"type": "boolean", "x-mqb-warnings": [{"text": "has no effect; it is accepted for compatibility with mq-bridge"}]},
  "tls": {"type": "object", "properties": {"required": {"type": "boolean"}}}})";

constexpr std::string_view broker_surface = R"json(, "x-mqb-surface": {
  "names": [{"name": "url", "option": "url", "list": true},
            {"name": "resume", "side": "input", "schema": {"type": "boolean"}, "conflicts": ["group_id"]}],
  "rules": [
    {"side": "output", "fact": "partitioned"},
    {"side": "input", "when": "url == 'db'", "fact": "capture"},
    {"edition": 2, "option": "group_id", "when": "resume != false", "expression": "place.reader", "needs_route_name": true, "effect": "a"},
    {"edition": 2, "side": "input", "option": "no_declare_queue", "value": true, "effect": "b"},
    {"edition": 2, "side": "input", "option": "split", "when": "url == 'db' and 'partitioned' in route.output", "value": true, "effect": "c"},
    {"option": "group_id", "position": "{source: url, name: group_id}"}]})json";

// `broker` has a surface, and `foreign` is the same without one.
fakes::planned plan_files(const std::vector<std::pair<std::string, std::string>>& texts, upgrade_notes* notes = nullptr) {
    known_types types = fakes::make_types();
    const std::string properties{broker_properties};
    const std::uint32_t flags = mqb::core::promises::acknowledges | mqb::core::promises::ordered;
    types.endpoints.add("broker", std::make_shared<fakes::endpoint>(properties + std::string{broker_surface} + '}', 3, flags));
    types.endpoints.add("foreign", std::make_shared<fakes::endpoint>(properties + '}', 3, flags));
    findings found;
    fakes::planned result;
    result.set = read_route_texts(texts, {}, found, result.secrets);
    result.routes = plan_routes(result.set, types, found, result.secrets, notes);
    for (const finding& each : found.sorted()) result.lines.push_back(each.path + ": " + each.text);
    return result;
}

fakes::planned plan_route(int edition, const std::string& input, const std::string& rest = "output: {sink: {}}",
                          upgrade_notes* notes = nullptr) {
    return plan_files({{"f.yaml", "edition: " + std::to_string(edition) + "\nroutes: {r: {input: {" + input + "}, " + rest + "}}"}}, notes);
}

std::string input_options_of(const fakes::planned& planned) {
    REQUIRE(planned.lines == fakes::lines{});
    return planned.routes.at(0).definition.input.config;
}

}  // namespace

TEST_CASE("common names, durations and sizes work in both editions, also for a plugin without a surface") {
    for (const int edition : {1, 2})
        for (const std::string type : {"broker", "foreign"})
            CHECK(input_options_of(plan_route(
                      edition,
                      type + ": {group: g, request_timeout: 1m30s, lease: 2h, max_message_bytes: 10MB, create: false, tls: true}")) ==
                  R"({"group_id":"g","query_timeout_ms":90000,"lease_seconds":7200,"max_message_size":10000000,)"
                  R"("no_declare_queue":true,"tls":{"required":true}})");
    CHECK(input_options_of(plan_route(1, "broker: {url: [a, b]}")) == R"({"url":"a,b","no_declare_queue":false})");
}

TEST_CASE("a wrong use of a common name gives one error with the fix") {
    const std::vector<std::pair<std::string, std::string>> rows = {
        {"request_timeout: 5000", "request_timeout: must be a duration with a unit, such as 500ms, 5s, 10m, 2h or 7d"},
        {"request_timeout: 5ms", "request_timeout: must be at least 1s"},
        {"lease: 1500ms", "lease: must be a whole number of seconds"},
        {"create: maybe", "create: must be true or false"},
        {"group: a, group_id: b", R"(group: is another name for "group_id", which is also set; remove one of them)"},
        {"resume: false, group_id: b", R"(resume: cannot be combined with "group_id"; remove one of them)"},
        {"resume: false, group: b", R"(resume: cannot be combined with "group"; remove one of them)"},
        {"query_timeout_ms: 5000", R"(query_timeout_ms: is replaced in edition 2; write "request_timeout: 5s")"},
        {"no_declare_queue: true", R"(no_declare_queue: is replaced in edition 2; write "create: false")"},
        {"shared: true", "shared: has no effect, and edition 2 does not accept it; remove it"},
        {"timeout: 1s", "timeout: unknown key; expected an option such as request_timeout, url, group_id, lease or max_message_bytes"},
    };
    for (const auto& row : rows)
        CHECK(plan_route(2, "broker: {" + row.first + '}').lines == fakes::lines{"routes.r.input.broker." + row.second});
    CHECK(plan_route(1, "broker: {query_timeout_ms: 5s}").lines ==
          fakes::lines{R"(routes.r.input.broker.query_timeout_ms: takes a number without a unit; write "request_timeout: 5s")"});
}

TEST_CASE("edition 2 applies the defaults of a surface, and null turns one off") {
    CHECK(input_options_of(plan_route(1, "broker: {}")) == R"({"no_declare_queue":false})");
    CHECK(input_options_of(plan_route(2, "broker: {}")) == R"({"group_id":"r","no_declare_queue":true})");
    CHECK(input_options_of(plan_route(2, "broker: {resume: false}")) == R"({"no_declare_queue":true})");
    CHECK(input_options_of(plan_route(2, "broker: {group: null, create: null}")) == R"({"no_declare_queue":false})");
    CHECK(input_options_of(plan_route(2, "foreign: {lease_seconds: 1}")) == R"({"lease_seconds":1,"no_declare_queue":false})");
}

TEST_CASE("a default can depend on a branch of the other side, and a capture is ordered") {
    const fakes::planned planned = plan_route(2, "broker: {url: db}", "output: {spread: [{broker: {}}]}");
    CHECK(boost::json::parse(input_options_of(planned)).at("split") == true);
    CHECK(planned.routes.at(0).definition.keep_order);
    CHECK(planned.routes.at(0).positions.at(0).name == "r");
    CHECK_FALSE(plan_route(1, "broker: {url: db}").routes.at(0).definition.keep_order);
    CHECK_FALSE(plan_route(2, "broker: {url: db}", "ordered: false, output: {sink: {}}").routes.at(0).definition.keep_order);
}

TEST_CASE("reading the origin turns source_metadata on in edition 2, and warns in edition 1") {
    const std::string rest = "output: {sink: {header: mqb.src.topic}}";
    CHECK(boost::json::parse(input_options_of(plan_route(2, "broker: {}", rest))).at("source_metadata") == true);
    CHECK(plan_route(1, "broker: {}", rest).lines.at(0).starts_with("routes.r.input.broker.source_metadata: is not set"));
}

TEST_CASE("a named endpoint keeps the edition of its file") {
    const std::string route = "routes: {r: {input: {ref: e}, output: {sink: {}}}}";
    const std::string endpoint = "endpoints: {e: {broker: {}}}";
    CHECK(input_options_of(plan_files({{"a.yaml", "edition: 2\n" + route}, {"b.yaml", endpoint}})) == R"({"no_declare_queue":false})");
    CHECK(input_options_of(plan_files({{"a.yaml", route}, {"b.yaml", "edition: 2\n" + endpoint}})).starts_with(R"({"group_id":"r")"));
}

TEST_CASE("a released file may have routes with the names of new top-level keys") {
    for (const std::string name : {"edition", "shutdown_timeout"}) {
        const fakes::planned planned = plan_files({{"f.yaml", name + ": {input: {broker: {}}, output: {sink: {}}}"}});
        CHECK(input_options_of(planned) == R"({"no_declare_queue":false})");
        CHECK(planned.routes.at(0).definition.name == name);
    }
}

TEST_CASE("an unknown edition and each form that edition 2 replaces give one error") {
    const std::string ends = "input: {queue: {}}, output: {sink: {}}";
    const std::vector<std::pair<std::string, std::string>> rows = {
        {"3, " + ends, "edition: must be 1 or 2"},
        {"'${EDITION:-2}', " + ends, "edition: must be 1 or 2"},
        {"2, r: {" + ends + '}', "r: in edition 2, named routes go under"},
        {"2, log_level: info, " + ends, "log_level: is replaced"},
        {"2, required_delivery: at_most_once, " + ends, "required_delivery: is replaced"},
        {"2, shutdown_timeout_ms: 1, routes: {}", "shutdown_timeout_ms: is replaced"},
        {"2, input: {queue: {}, middlewares: []}, output: {sink: {}}", "input.middlewares: is replaced"},
        {"2, input: {queue: {}}", "output: is missing"},
        {"2, input: {broker: {}}, output: {sink: {}}", "input.broker.group_id: is named after the route"},
    };
    for (const auto& row : rows) {
        const fakes::lines texts = plan_files({{"f.yaml", "{edition: " + row.first + '}'}}).lines;
        CAPTURE(texts);
        REQUIRE(texts.size() == 1);
        CHECK(texts.front().starts_with(row.second));
    }
}

TEST_CASE("an upgrade pins the defaults that apply, and those that a variable decides") {
    const auto pins = [](bool has_variables) {
        upgrade_notes notes;
        notes.is_variable = [has_variables](position) { return has_variables; };
        (void)plan_route(1, "broker: {url: a}", "output: {sink: {}}", &notes);
        fakes::lines texts;
        for (const pinned_default& pin : notes.components.at(0).pins) texts.push_back(pin.option + ": " + pin.json);
        return texts;
    };
    CHECK(pins(false) == fakes::lines{"group_id: null", "create: true"});
    CHECK(pins(true) == fakes::lines{"group_id: null", "create: true", "split: null"});
}
