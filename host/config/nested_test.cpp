#include "core/structural/fanout.hpp"
#include "core/structural/response.hpp"
#include "core/structural/switch.hpp"
#include "host/config/planned_text.hpp"

#include <doctest/doctest.h>

#include <set>
#include <string>

using namespace mqb::config;
using fakes::complaints;
using fakes::lines;
using fakes::plan;
using fakes::planned;

TEST_CASE("endpoints in lists, maps, fields and at the top of a configuration become nested definitions") {
    const planned out = plan(
        "input: {queue: {}}\n"
        "output:\n"
        "  choose:\n"
        "    cases: {a/b~c: {file: {path: x}, steps: [{again: {}}]}, d: null}\n"
        "    when: [{if: x, to: {sink: {}}}, {to: {spread: [{sink: {}}, {pull: {queue: {}}}]}}]\n"
        "    else: {sink: {}}\n"
        "  steps: [{aside: {endpoint: {file: {path: dead}}}}]\n");
    CHECK(out.lines.empty());
    const auto& d = out.routes.at(0).definition.output;
    CHECK(d.config == R"({"key":"k","cases":{"a/b~c":null,"d":null},"when":[{"if":"x","to":null},{"to":null}],"default":null})");
    REQUIRE(d.nested.size() == 5);
    CHECK(d.nested[0].where == "/cases/a~1b~0c");
    CHECK(d.nested[0].endpoint.type == "file");
    CHECK(d.nested[0].endpoint.path == "output.choose.cases.a/b~c");
    CHECK(d.nested[0].endpoint.config == R"({"path":"x","format":"normal"})");
    REQUIRE(d.nested[0].endpoint.middlewares.size() == 1);
    CHECK(d.nested[0].endpoint.middlewares[0].path == "output.choose.cases.a/b~c.steps[0]");
    CHECK(d.nested[1].where == "/cases/d");
    CHECK(d.nested[1].endpoint.type == "null");
    CHECK(d.nested[2].where == "/when/0/to");
    CHECK(d.nested[3].where == "/when/1/to");
    CHECK(d.nested[3].endpoint.config == "[null,null]");
    REQUIRE(d.nested[3].endpoint.nested.size() == 2);
    CHECK(d.nested[3].endpoint.nested[0].where == "/0");
    CHECK(d.nested[3].endpoint.nested[1].where == "/1");
    CHECK(d.nested[3].endpoint.nested[1].endpoint.config == "null");
    REQUIRE(d.nested[3].endpoint.nested[1].endpoint.nested.size() == 1);
    CHECK(d.nested[3].endpoint.nested[1].endpoint.nested[0].where == "");
    CHECK(d.nested[3].endpoint.nested[1].endpoint.nested[0].endpoint.type == "queue");
    CHECK(d.nested[4].where == "/default");
    REQUIRE(d.middlewares.at(0).nested.size() == 1);
    CHECK(d.middlewares[0].config == R"({"endpoint":null})");
    CHECK(d.middlewares[0].nested[0].where == "/endpoint");
    CHECK(d.middlewares[0].nested[0].endpoint.path == "output.steps[0].aside.endpoint");
}

TEST_CASE("a route whose output steps write to what only one may has no workers") {
    const auto has_workers = [](const std::string& dead) {
        const planned out =
            plan("concurrency: 4\ninput: {queue: {}}\noutput: {file: {path: x}, steps: [{aside: {endpoint: " + dead + "}}]}\n");
        CHECK(out.lines.empty());
        return out.routes.at(0).definition.has_workers();
    };
    CHECK(has_workers("{sink: {}}"));
    CHECK_FALSE(has_workers("{file: {path: dead}}"));
    CHECK_FALSE(has_workers("{sink: {}, steps: [{aside: {endpoint: {file: {path: dead}}}}]}"));
    // What the route has once anyway does not count.
    const planned once = plan(
        "concurrency: 4\ninput: {queue: {}}\noutput: {file: {path: x}, steps: [{again: {}}]}\n"
        "dead_letters: {endpoint: {sink: {}, steps: [{aside: {endpoint: {file: {path: dead}}}}]}}\n");
    CHECK(once.lines.empty());
    CHECK(once.routes.at(0).definition.has_workers());
}

TEST_CASE("an unused endpoint with a step of outputs is one") {
    CHECK(complaints("endpoints: {x: {file: {path: z}, steps: [{again: {}}]}}\ninput: {queue: {}}\noutput: {sink: {}}\n") ==
          lines{"f.yaml:1:13: warning: endpoints.x: no route refers to it"});
}

TEST_CASE("the paths of a lone route, of one under routes and of a file are those of its keys") {
    const std::string ends = "input: {queue: {}}\noutput: {spread: [{fle: {}}]}\n";
    CHECK(complaints(ends).at(0).starts_with("f.yaml:2:20: output.spread[0].fle: "));
    CHECK(plan("input: {queue: {}}\noutput: {spread: [{sink: {}}]}\n").routes.at(0).definition.output.nested.at(0).endpoint.path ==
          "output.spread[0]");
    CHECK(plan("routes: {r: {input: {queue: {}}, output: {spread: [{sink: {}}]}}}")
              .routes.at(0)
              .definition.output.nested.at(0)
              .endpoint.path == "output.spread[0]");
}

TEST_CASE("mistakes in nested endpoints are told like those of others") {
    CHECK(complaints("input: {queue: {}}\noutput:\n  spread:\n    - {fiel: {path: x}}\n    - {file: {path: x, formt: raw}}\n"
                     "    - {queue: {}}\n    - {sink: {}, steps: [{again: {max: 1}}, {shufle: {}}]}\n    - 5\n") ==
          lines{"f.yaml:4:8: output.spread[0].fiel: no plugin offers the endpoint \"fiel\" (did you mean \"file\"?); looked in /x",
                "f.yaml:5:24: output.spread[1].file.formt: unknown key (did you mean \"format\"?)",
                "f.yaml:6:8: output.spread[2].queue: \"queue\" cannot be used on an output: it is for inputs",
                "f.yaml:7:35: output.spread[3].steps[0].again.max: unknown key; expected max_attempts",
                "f.yaml:7:46: output.spread[3].steps[1].shufle: no plugin offers the middleware \"shufle\" (did you mean \"shuffle\"?)",
                "f.yaml:8:7: output.spread[4]: an endpoint must be a map such as \"TYPE: {…}\", or null"});
    CHECK(complaints("{input: {queue: {}}, output: {pull: {sink: {}}}}") ==
          lines{"f.yaml:1:38: output.pull.sink: \"sink\" cannot be used on an input: it is for outputs"});
    CHECK(complaints("{input: {queue: {}}, output: {sink: {}, steps: [{aside: {}}]}}") ==
          lines{"f.yaml:1:50: output.steps[0].aside.endpoint: missing"});
    CHECK(complaints("{input: {queue: {}}, output: {pull: }}") ==
          lines{"f.yaml:1:31: output.pull: \"null\" cannot be used on an input: it is for outputs"});
    CHECK(complaints("{input: {queue: {}}, output: {spread: }}") ==
          lines{"f.yaml:1:31: output.spread: null is not valid here; expected list"});
    CHECK(complaints("{input: {queue: {}}, output: {keep: {store: 'memory://x'}}}") ==
          lines{"f.yaml:1:38: output.keep.store: no plugin offers the store \"memory\""});
}

TEST_CASE("where dead letters go, and what a step puts aside, an empty endpoint is a mistake and null: {} is not") {
    const std::string text = "is empty, so messages sent there would be discarded; name an endpoint, or write \"null: {}\" to discard them";
    for (const std::string empty : {"", "null", "~", "{}", "'null'"}) {
        CAPTURE(empty);
        CHECK(complaints("input: {queue: {}}\noutput: {sink: {}}\ndead_letters:\n  endpoint: " + empty + "\n") ==
              lines{"f.yaml:4:3: dead_letters.endpoint: " + text});
        CHECK(complaints("input: {queue: {}}\noutput:\n  sink: {}\n  steps:\n    - aside:\n        endpoint: " + empty + "\n") ==
              lines{"f.yaml:6:9: output.steps[0].aside.endpoint: " + text});
    }
    CHECK(complaints("endpoints: {nowhere: }\nroutes:\n  r:\n    input: {queue: {}}\n    output: {sink: {}}\n"
                     "    dead_letters: {endpoint: {ref: nowhere}}\n") ==
          lines{"f.yaml:1:13: endpoints.nowhere: " + text + " (f.yaml:6:36: routes.r.dead_letters.endpoint.ref refers to it)"});
    const planned said = plan(
        "endpoints: {nowhere: {'null': {}}}\nroutes:\n  r:\n    input: {queue: {}}\n"
        "    output: {sink: {}, steps: [{aside: {endpoint: {null: {}}}}, {aside: {endpoint: {ref: nowhere}}}]}\n"
        "    dead_letters: {endpoint: {'null': null}}\n");
    CHECK(said.lines.empty());
    CHECK(said.routes.at(0).definition.dead_letters.endpoint.value().type == "null");
}

TEST_CASE("what is wrong inside a configuration is told at its place, all of it, also beside mistakes of what is nested there") {
    known_types types = fakes::make_types();
    types.endpoints.add("switch", std::make_shared<mqb::core::switch_factory>());
    const auto told = [&](const std::string& text) { return plan({{"f.yaml", text}}, {}, types).lines; };
    CHECK(told("input: {queue: {}}\noutput:\n  switch:\n    when:\n      - {if: 'a >', to: {file: {path: x, formt: raw}}}\n"
               "      - to: null\n        if: 'b('\n") ==
          lines{"f.yaml:5:10: output.switch.when[0].if: expected a value, but the expression ends\n  a >\n     ^",
                "f.yaml:5:42: output.switch.when[0].to.file.formt: unknown key (did you mean \"format\"?)",
                "f.yaml:7:9: output.switch.when[1].if: there is no function \"b\"\n  b(\n  ^"});
    CHECK(told("{input: {queue: {}}, output: {switch: {cases: {a: null}}}}") ==
          lines{"f.yaml:1:40: output.switch.cases: requires metadata_key, which names the metadata value to look up"});
}

TEST_CASE("answers that nobody gets are told where they are made, and refused where nobody could") {
    known_types types = fakes::make_types();
    types.endpoints.add("response", std::make_shared<mqb::core::response_factory>());
    types.endpoints.add("fanout", std::make_shared<mqb::core::fanout_factory>());
    types.endpoints.add("door", std::make_shared<fakes::endpoint>(
                                    R"({"type":"object"})", 1, mqb::core::promises::acknowledges,
                                    mqb::core::bit(mqb::core::disposition::ack) | mqb::core::bit(mqb::core::disposition::reply)));
    const auto told = [&](const std::string& text) { return plan({{"f.yaml", text}}, {}, types).lines; };
    const std::string lost =
        "would discard every message, because input.queue does not accept replies; "
        R"(use an output that keeps the messages, or write "null: {}" to discard them)";
    CHECK(told("{input: {queue: {}}, output: {response: {}}}") == lines{"f.yaml:1:31: output.response: " + lost});
    CHECK(told("{input: {queue: {}}, output: {fanout: [{response: }, {sink: {}}]}}") ==
          lines{"f.yaml:1:41: output.fanout[0].response: " + lost});
    CHECK(told("{input: {door: {}}, output: {fanout: [{response: {}}, {sink: {}}]}}").empty());
    CHECK(told("{input: {queue: {}}, output: {spread: [{response: {}}]}}").empty());  // who promises no answers reads them itself
    CHECK(told("{input: {door: {}}, output: {response: {x: 1}}}") ==
          lines{"f.yaml:1:41: output.response.x: unknown key; no keys are allowed here"});
    CHECK(told("{input: {response: {}}, output: {sink: {}}}") ==
          lines{"f.yaml:1:10: input.response: \"response\" cannot be used on an input: it is for outputs"});
    const std::string text = ".response: no caller receives a response here, so messages sent there would be discarded";
    CHECK(told("{input: {door: {}}, output: {sink: {}, steps: [{aside: {endpoint: {response: {}}}}]}}") ==
          lines{"f.yaml:1:68: output.steps[0].aside.endpoint" + text});
    CHECK(told("{input: {door: {}}, output: {sink: {}}, dead_letters: {endpoint: {response: {}}}}") ==
          lines{"f.yaml:1:67: dead_letters.endpoint" + text});
}

TEST_CASE("promises of an endpoint that stands on those inside it are asked for with these") {
    known_types types = fakes::make_types();
    types.endpoints.add("switch", std::make_shared<mqb::core::switch_factory>());
    const auto guarantee = [&](const std::string& to) {
        findings found;
        std::vector<std::string> secrets;
        const route_set set = read_route_texts(
            {{"f.yaml", "{input: {queue: {}}, output: {switch: {metadata_key: k, default: " + to + "}}}"}}, {}, found, secrets);
        const auto routes = plan_routes(set, types, found, secrets);
        REQUIRE(found.sorted().empty());
        return routes.at(0).has->is_ordered;
    };
    CHECK(guarantee("null"));
    CHECK_FALSE(guarantee("{sink: {}}"));
    CHECK_FALSE(guarantee("{switch: {metadata_key: k, cases: {a: null, b: {sink: {}}}}}"));
    CHECK_FALSE(guarantee("{file: {path: x}, steps: [{shuffle: {}}]}"));
}

TEST_CASE("a nested plugin that cannot be used breaks the route") {
    const planned out = plan("{input: {queue: {}}, output: {spread: [{cut: {}}, {cut: {}}]}}");
    CHECK(out.lines.empty());
    CHECK(out.routes.at(0).broken == "/x/libmqb_cut.so: file too short");
}

TEST_CASE("the names of nested types are collected level by level") {
    findings found;
    std::vector<std::string> secrets;
    const std::string text =
        "endpoints: {x: {deep: {}}}\nhandler: {name: work}\ninput: {queue: {}}\n"
        "output: {spread: [{ref: x}, {outer: {sink: {}}}], steps: [{mid: {}}]}\n";
    const route_set set = read_route_texts({{"f.yaml", text}}, {}, found, secrets);
    const type_names all = set.unknown_names({});
    CHECK(all.endpoints == std::set<std::string>{"deep", "queue", "spread"});
    CHECK(all.middlewares == std::set<std::string>{"mid"});
    CHECK(all.handlers == std::set<std::string>{"work"});
    CHECK(set.unknown_names(fakes::make_types()).endpoints == std::set<std::string>{"deep", "outer"});
    CHECK_FALSE(found.has_errors());
}
