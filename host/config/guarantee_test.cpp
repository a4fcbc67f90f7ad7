#include "host/config/guarantee.hpp"

#include "host/config/document.hpp"
#include "host/config/option_warnings.hpp"
#include "host/config/planned_text.hpp"

#include <doctest/doctest.h>

#include <string>

using namespace mqb::config;
using fakes::complaints;
using fakes::lines;
using fakes::plan;
using mqb::core::promises;

namespace {

chain_link made(const char* name, std::uint32_t flags) {
    chain_link out{name, {}};
    out.has.flags = flags;
    return out;
}

std::string text(const std::string& route) {
    const fakes::planned out = plan(route);
    CHECK(out.lines.empty());
    REQUIRE(out.routes.at(0).has);
    return out.routes.at(0).has->text();
}

lines reasons(const std::string& route) { return plan(route).routes.at(0).has.value().reasons(); }

}  // namespace

TEST_CASE("an input that does not say where it keeps its position waits for the state server") {
    const auto sharing_of = [](const char* schema_text, std::uint32_t flags) {
        known_types types = fakes::make_types();
        types.endpoints.add("own", std::make_shared<fakes::endpoint>(schema_text, 1U, flags));
        findings found;
        std::vector<std::string> secrets;
        std::vector<std::pair<std::string, std::string>> documents;
        documents.emplace_back("f.yaml", "state: {url: 'postgres://db/d'}\nroutes: {r: {input: {own: {}}, output: {sink: {}}}}\n");
        const route_set declared = read_route_texts(documents, {}, found, secrets);
        return plan_routes(declared, types, found, secrets).at(0).shared_files;
    };
    const std::uint32_t resumes = promises::acknowledges | promises::keeps_position;
    const char* const silent = R"({"type":"object"})";
    const char* const at_source = R"({"type":"object","x-mqb-surface":{"rules":[{"side":"input","fact":"position_at_source"}]}})";
    CHECK(sharing_of(silent, resumes) == file_sharing::required);
    CHECK(sharing_of(silent, promises::acknowledges) == file_sharing::optional);
    CHECK(sharing_of(at_source, resumes) == file_sharing::optional);

    const char* const program = R"({"type":"object","x-mqb-traits":{"uses_state_directory":true},"properties":{
        "cursor":{"type":"string","x-mqb-warnings":[{"local_state":true,"text":"the position is saved in a file"}]}}})";
    const char* const stateless_program = R"({"type":"object","x-mqb-traits":{"uses_state_directory":true},
        "x-mqb-surface":{"rules":[{"side":"input","fact":"position_at_source"}]}})";
    CHECK(sharing_of(program, promises::acknowledges) == file_sharing::required);
    CHECK(sharing_of(stateless_program, resumes) == file_sharing::optional);
}

TEST_CASE("the guarantee line gives a reason only if messages can be lost") {
    CHECK(text("{input: {wire: {}}, output: {file: {path: x}}}") == "at most once (input.wire does not acknowledge messages), ordered");
    CHECK(text("{input: {wire: {}}, output: {spread: []}}") == "at most once (input.wire does not acknowledge messages), not ordered");
    CHECK(text("{input: {file: {path: x}}, output: {file: {path: y}}}") == "at least once, ordered");
    CHECK(text("{input: {queue: {}}, output: {sink: {}}}") == "effectively once, not ordered");
}

TEST_CASE("the reasons name the link that weakens the guarantee") {
    CHECK(reasons("{input: {wire: {}}, output: {file: {path: x}}}").empty());
    CHECK(reasons("{input: {file: {path: x}}, output: {file: {path: y}}}") ==
          lines{"duplicates are possible: input.file may give redelivered messages a new id, so duplicates cannot be detected"});
    CHECK(reasons("{input: {queue: {}}, output: {file: {path: y}}}") ==
          lines{"duplicates are possible: output.file does not detect duplicates"});
    CHECK(reasons("{input: {queue: {}}, output: {sink: {}}}") == lines{"the order can change: output.sink does not preserve order"});
    CHECK(reasons("{input: {queue: {}, steps: [{shuffle: {}}, {shuffle: {}}]}, output: {sink: {}}}") ==
          lines{"duplicates are possible: input.steps[0].shuffle may give redelivered messages a new id, so duplicates cannot be "
                "detected",
                "the order can change: output.sink does not preserve order"});
    CHECK(reasons("{input: {wire: {}}, output: {file: {path: y}, steps: [{shuffle: {}}, {again: {}}]}}") ==
          lines{"the order can change: output.steps[0].shuffle does not preserve order"});
    CHECK(reasons("{input: {wire: {}}, output: {spread: []}}") ==
          lines{"the order can change: output.spread may receive a retried message after later ones"});
}

TEST_CASE("asking for the order makes an ordered output keep it") {
    CHECK(text("{require: [ordered], input: {wire: {}}, output: {spread: []}}") ==
          "at most once (input.wire does not acknowledge messages), ordered");
}

TEST_CASE("with concurrency the order is kept only where the workers cannot pass each other") {
    const auto order = [](const std::string& more) {
        const std::string all = text("{concurrency: 4, input: {wire: {}}, " + more + "}");
        return all.substr(all.find("), ") + 3);
    };
    const std::string workers = "output: {file: {path: y}, steps: [{again: {}}]}";
    CHECK(order("output: {file: {path: y}}") == "ordered");  // one at a time
    CHECK(order(workers) == "not ordered");
    CHECK(reasons("{concurrency: 4, input: {wire: {}}, " + workers + "}") ==
          lines{"the order can change: with `concurrency`, a worker may retry a message after later ones"});
    CHECK(order("order_by: '${lane}', " + workers) == "ordered");
    CHECK(order("order_by: '${metadata:k}', " + workers) == "ordered by key");
    CHECK(order("require: [ordered], " + workers) == "ordered");  // no workers then
    CHECK(order("require: [ordered], order_by: '${message:id}', " + workers) == "ordered by key");
    CHECK(complaints("concurrency: 4\nrequire: [at_least_once]\ninput: {file: {path: x}}\n" + workers + "\n").empty());
}

TEST_CASE("a guarantee that is not met is refused with the link that is in the way") {
    CHECK(complaints("require: [effectively_once]\ninput: {file: {path: x}}\noutput: {sink: {}}\n") ==
          lines{"f.yaml:1:11: require: requires effectively_once, but the route is at least once: input.file may give redelivered "
                "messages a new id, so duplicates cannot be detected"});
    CHECK(complaints("require: [effectively_once]\ninput: {queue: {}}\noutput: {sink: {}}\n").empty());
    CHECK(complaints("require: [at_most_once]\ninput: {wire: {}}\noutput: null\n").empty());
    CHECK(complaints("require: [at_least_once]\ninput: {wire: {}}\noutput: null\n") ==
          lines{"f.yaml:1:11: require: requires at_least_once, but the route is at most once: input.wire does not acknowledge messages"});
    CHECK(complaints("require: [effectively_once, ordered]\ninput: {queue: {}}\noutput: {sink: {}}\n") ==
          lines{"f.yaml:1:29: require: requires ordered, but the route is not ordered: output.sink does not preserve order"});
    CHECK(
        complaints("require: [effectively_once]\ninput: {wire: {}}\noutput: {sink: {}}\n") ==
        lines{"f.yaml:1:11: require: requires effectively_once, but the route is at most once: input.wire does not acknowledge messages"});
}

TEST_CASE("what an inner link lacks and an outer one mends is not held against either") {
    const chain_promises mended{made("output.a", 0), made("output.b", promises::idempotent | promises::ordered | promises::ordered_retry)};
    const chain_promises lost{made("output.a", 0), made("output.b", promises::idempotent | promises::ordered), made("output.c", 0),
                              made("output.d", 0)};
    const chain_promises input{made("input.a", promises::acknowledges | promises::stable_identity)};
    CHECK(guarantee_of(input, mended, {}).text() == "effectively once, ordered");
    CHECK(guarantee_of(input, lost, {}).reasons() ==
          lines{"duplicates are possible: output.c does not detect duplicates", "the order can change: output.c does not preserve order"});
}

TEST_CASE("late redelivery removes the order from the guarantee, and the route still starts") {
    const chain_promises input{made("input.a", promises::acknowledges | promises::redelivers_late),
                               made("input.b", promises::acknowledges)};
    const guarantee late = guarantee_of(input, {made("output.a", promises::ordered | promises::ordered_retry)}, {});
    CHECK(late.text().ends_with("not ordered"));
    CHECK(late.reasons().back() == "the order can change: input.a may redeliver messages behind later ones after a crash");
    CHECK(shortfall("ordered", late).empty());
    CHECK_FALSE(shortfall("ordered", guarantee_of(input, {made("output.a", 0)}, {})).empty());
}

TEST_CASE("a secret without a value warns, also in a block, and a limit is a note") {
    const auto against = read_schema(R"({"properties": {
        "token": {"x-mqb-secret": true}, "name": {},
        "signature": {"properties": {"secret": {"x-mqb-secret": true}}},
        "size": {"x-mqb-size": true, "default": 1073741824, "x-mqb-warnings": [{"limit": true, "above": 0, "text": "keeps {}"}]}}})");
    REQUIRE(against.has_value());
    const auto remarks = [&](const std::string& options) {
        findings found;
        const node_ptr root = read_document("a.yaml", options, found);
        warn_of_options(*root, **against, {{}, "", 1}, {}, found);
        lines out = limit_notes(*root, **against, 1);
        for (const finding& warning : found.sorted()) out.push_back(warning.path);
        return out;
    };
    CHECK(remarks("{token: t, name: null}") == lines{"keeps 1 GiB"});
    CHECK(remarks("{token: null, signature: null, size: 0}") == lines{"token", "signature"});
    CHECK(remarks("{signature: {secret: null}, size: 5 MiB}") == lines{"keeps 5 MiB", "signature.secret"});
}

TEST_CASE("the schema names the option that makes an endpoint at most once") {
    const auto against = read_schema(R"({"properties": {
        "group": {"x-mqb-warnings": [{"unset": true, "loss": true, "sides": ["consumer"]}]},
        "qos": {"x-mqb-warnings": [{"is": "0", "loss": true, "text": "no acknowledgements"}]}}})");
    REQUIRE(against.has_value());
    findings found;
    const auto cause = [&](const std::string& options, std::uint32_t side) {
        const node_ptr root = read_document("a.yaml", options, found);
        warn_of_options(*root, **against, {{}, "", side}, {}, found);
        return loss_cause(*root, **against, side);
    };
    CHECK(cause("{}", mqb::core::consumer_side) == "group is not set");
    CHECK(cause("{}", mqb::core::publisher_side).empty());
    CHECK(cause("{group: g, qos: 1}", mqb::core::consumer_side).empty());
    CHECK(found.sorted().empty());
    CHECK(cause("{group: g, qos: 0}", mqb::core::consumer_side) == "qos is 0");
}
