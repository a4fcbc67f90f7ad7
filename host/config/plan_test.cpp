#include "host/config/document.hpp"
#include "host/config/planned_text.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

using namespace mqb::config;
using fakes::complaints;
using fakes::lines;
using fakes::plan;
using fakes::planned;

TEST_CASE("a file has named routes or one route by itself, in YAML or JSON") {
    const planned named = plan(
        "log: {level: warn}\nmetrics_addr: ''\nroutes:\n  a: {enabled: false, input: {file: {path: x}}, output: null}\n"
        "  b: {input: {file: {path: y}}, output: {sink: {}}}\n");
    CHECK(named.lines.empty());
    REQUIRE(named.routes.size() == 2);
    CHECK_FALSE(named.routes[0].is_enabled);
    CHECK(named.routes[0].definition.output.type == "null");
    CHECK(named.routes[1].definition.name == "b");
    CHECK(named.routes[1].definition.input.type == "file");
    CHECK(named.routes[1].definition.input.config == R"({"path":"y","format":"normal","delete":false})");
    CHECK(named.routes[1].definition.input.path == "input");
    CHECK(named.routes[1].definition.output.type == "sink");
    CHECK(named.set.all_settings().log_level == "warning");

    const planned lone = plan("input: {file: {path: in.jsonl}}\noutput: {file: {path: o}}\nexit_on_empty: true\n");
    CHECK(lone.lines.empty());
    REQUIRE(lone.routes.size() == 1);
    CHECK(lone.routes[0].definition.name == "route");
    CHECK(lone.routes[0].definition.drain);

    const planned json = plan({{"f.json", R"({"routes": {"j": {"batch_size": 7, "input": {"file": {"path": "x"}}, "output": null}}})"}});
    CHECK(json.lines.empty());
    CHECK(json.routes.at(0).definition.batch_size == 7);
}

TEST_CASE("every route option reaches the definition") {
    const planned out = plan(
        "description: every option\nconcurrency: 3\nbatch_size: 11\nbatch_bytes: 1 MiB\nmax_in_flight_bytes: 2MiB\n"
        "send_window: 3\ncommit_concurrency_limit: 17\nreconnect_interval: 750ms\nstartup_timeout: 2.5s\n"
        "empty_batch_delay: 0s\nshutdown_timeout: 5ms\nallow_fault_injection: true\nexit_on_empty: true\n"
        "require: [at_least_once, ordered]\non_error: reject\nmax_deliveries: 9\norder_by: '${metadata:k}'\n"
        "dead_letters: {endpoint: {sink: {}}, max_bytes: 5 KiB, stop_after: 7}\ninput: {lease: {}}\noutput: {file: {path: x}}\n");
    CHECK(out.lines.empty());
    const mqb::core::route_definition& d = out.routes.at(0).definition;
    CHECK(d.concurrency == 3);
    CHECK(d.batch_size == 11);
    CHECK(d.batch_bytes == 1u << 20);
    CHECK(d.max_in_flight_bytes == 2u << 20);
    CHECK(d.send_window == 3);
    CHECK(d.commit_concurrency_limit == 17);
    CHECK(d.reconnect_interval.count() == 750);
    REQUIRE(d.startup_timeout);
    CHECK(d.startup_timeout->count() == 2500);
    CHECK(d.empty_batch_delay.count() == 0);
    CHECK(d.shutdown_timeout.count() == 5);
    CHECK(d.drain);
    CHECK(d.allows_faults);
    CHECK(d.keep_order);
    CHECK(d.on_error == mqb::core::error_policy::reject);
    CHECK(d.max_deliveries == 9);
    CHECK(d.order_by);
    REQUIRE(d.dead_letters.endpoint);
    CHECK(d.dead_letters.endpoint->type == "sink");
    CHECK(d.dead_letters.endpoint->path == "dead_letters.endpoint");
    CHECK(d.dead_letters.max_bytes == 5120);
    CHECK(d.dead_letters.stop_after == 7);
    REQUIRE(out.routes.at(0).has);
    CHECK(out.routes.at(0).has->how == delivery::at_least_once);
    CHECK(out.routes.at(0).has->is_ordered);
}

TEST_CASE("what is not said has the defaults of the engine") {
    const mqb::core::route_definition plain;
    const mqb::core::route_definition d = plan("{input: {file: {path: x}}, output: null}").routes.at(0).definition;
    CHECK(d.concurrency == plain.concurrency);
    CHECK(d.batch_size == plain.batch_size);
    CHECK(d.batch_bytes == plain.batch_bytes);
    CHECK(d.max_in_flight_bytes == plain.max_in_flight_bytes);
    CHECK(d.send_window == plain.send_window);
    CHECK(d.allows_faults == plain.allows_faults);
    CHECK(d.commit_concurrency_limit == plain.commit_concurrency_limit);
    CHECK(d.max_deliveries == plain.max_deliveries);
    CHECK(d.reconnect_interval == plain.reconnect_interval);
    CHECK(d.empty_batch_delay == plain.empty_batch_delay);
    CHECK(d.shutdown_timeout == plain.shutdown_timeout);
    CHECK_FALSE(d.startup_timeout);
    CHECK_FALSE(d.order_by);
    CHECK_FALSE(d.keep_order);
    CHECK(d.on_error == mqb::core::error_policy::dead_letter);
    CHECK_FALSE(d.dead_letters.endpoint);
    CHECK(d.dead_letters.max_bytes == plain.dead_letters.max_bytes);
    CHECK(d.dead_letters.stop_after == plain.dead_letters.stop_after);
}

TEST_CASE("a shutdown timeout beside the routes is that of routes without one") {
    const planned out = plan(
        "routes:\n  a: {input: {queue: {}}, output: null}\n  b: {shutdown_timeout: 3ms, input: {queue: {}}, output: null}\n"
        "shutdown_timeout: 70ms\n");
    CHECK(out.lines.empty());
    CHECK(out.routes.at(0).definition.shutdown_timeout.count() == 70);
    CHECK(out.routes.at(1).definition.shutdown_timeout.count() == 3);
    CHECK(complaints("shutdown_timeout: -1s\n") == lines{"f.yaml:1:1: shutdown_timeout: must be at least 0s"});
}

TEST_CASE("the ways to say null") {
    for (const char* text : {"null", "~", "\"null\"", "{\"null\": null}", "{null: {}}"}) {
        CAPTURE(text);
        const planned out = plan("{input: {file: {path: x}}, output: " + std::string{text} + "}");
        CHECK(out.lines.empty());
        CHECK(out.routes.at(0).definition.output.type == "null");
    }
}

TEST_CASE("custom spells the same, and a definition lists the steps from last to first") {
    const planned out =
        plan("input: {custom: {name: file, config: {path: x}}}\noutput: {sink: {}, steps: [{again: {max_attempts: 5}}, {again: {}}]}\n");
    CHECK(out.lines.empty());
    const mqb::core::route_definition& d = out.routes.at(0).definition;
    CHECK(d.input.type == "file");
    REQUIRE(d.output.middlewares.size() == 2);
    CHECK(d.output.middlewares[0].config == R"({"max_attempts":3})");
    CHECK(d.output.middlewares[1].config == R"({"max_attempts":5})");
    CHECK(d.output.middlewares[1].path == "output.steps[0]");
}

TEST_CASE("custom spells the same in a list of steps, on both sides and inside endpoints") {
    const planned out = plan(R"(
input: {file: {path: x}, steps: [custom: {name: shuffle}]}
output:
  spread: [{sink: {}, steps: [custom: {name: again, config: {max_attempts: 7}}]}]
  steps:
    - custom: {name: aside, config: {endpoint: {sink: {}, steps: [custom: {name: again}]}}}
    - again: {}
    - custom: {name: again, config: {max_attempts: 5}}
)");
    CHECK(out.lines.empty());
    const mqb::core::route_definition& d = out.routes.at(0).definition;
    REQUIRE(d.input.middlewares.size() == 1);
    CHECK(d.input.middlewares[0].type == "shuffle");
    CHECK(d.input.middlewares[0].path == "input.steps[0]");
    REQUIRE(d.output.middlewares.size() == 3);
    CHECK(d.output.middlewares[0].type == "again");
    CHECK(d.output.middlewares[0].config == R"({"max_attempts":5})");
    CHECK(d.output.middlewares[0].path == "output.steps[2]");
    CHECK(d.output.middlewares[1].config == R"({"max_attempts":3})");
    CHECK(d.output.middlewares[2].type == "aside");
    REQUIRE(d.output.middlewares[2].nested.size() == 1);
    const auto& inside = d.output.middlewares[2].nested[0].endpoint;
    REQUIRE(inside.middlewares.size() == 1);
    CHECK(inside.middlewares[0].config == R"({"max_attempts":3})");
    REQUIRE(d.output.nested.size() == 1);
    REQUIRE(d.output.nested[0].endpoint.middlewares.size() == 1);
    CHECK(d.output.nested[0].endpoint.middlewares[0].config == R"({"max_attempts":7})");
}

TEST_CASE("what is wrong in a route") {
    CHECK(complaints("concurency: 2\ninput: { file: { path: x } }\noutput: null\n") ==
          lines{"f.yaml:1:1: concurency: unknown key (did you mean \"concurrency\"?)"});
    CHECK(complaints("routes:\n  r:\n    output: null\n") == lines{"f.yaml:2:3: routes.r.input: missing"});
    CHECK(complaints("batch_size: many\ninput: { file: { path: x } }\noutput: null\n") ==
          lines{"f.yaml:1:13: batch_size: \"many\" is not valid here; expected integer"});
    CHECK(complaints("batch_size: 0\ninput: { file: { path: x } }\noutput: null\n") ==
          lines{"f.yaml:1:13: batch_size: must be at least 1"});
    CHECK(complaints("r: 5\n") == lines{"f.yaml:1:1: r: unknown key; a route is a map with an input and an output"});
    CHECK(complaints("routs:\n  r: {input: {file: {path: x}}}\n") == lines{R"(f.yaml:1:1: routs: named routes go under the key "routes")"});
    CHECK(complaints("routes: {r: {input: {file: {path: x}}, output: null}}\ns: {input: {file: {path: y}}}\n") ==
          lines{"f.yaml:2:1: s: this file has a \"routes\" key, so every route must be under it"});
    CHECK(complaints("batch_siz: 5\ninput: {file: {path: x}}\noutput: null\n") ==
          lines{"f.yaml:1:1: batch_siz: unknown key (did you mean \"batch_size\"?)"});
    CHECK(complaints("- 1\n") == lines{"f.yaml:1:1: a route file must be a map of routes"});
    CHECK(complaints("consumers: []\n") ==
          lines{"f.yaml:1:1: consumers: is not supported; write the entries as routes, each with an input and an output"});
    CHECK(complaints("log: {levl: x}") == lines{"f.yaml:1:7: log.levl: unknown key; expected level or format"});
    CHECK(complaints("metrics_addr: [9090]\n") == lines{"f.yaml:1:1: metrics_addr: must be an address such as 127.0.0.1:9090"});
    CHECK(complaints("") == lines{"f.yaml:1:1: warning: the file is empty and defines no routes"});
}

TEST_CASE("a name with U+0000 in it is refused wherever it leads outside, and not in other texts") {
    const std::string text = "contains U+0000, which would truncate the name";
    CHECK(complaints("{input: {queue: {}}, output: {file: {path: \"a\\0b\"}}}\n") == lines{"f.yaml:1:44: output.file.path: " + text});
    CHECK(plan({{"f.json", R"({"input": {"queue": {}}, "output": {"file": {"path": "a\u0000"}}})"}}).lines ==
          lines{"f.json:1:54: output.file.path: " + text});
    CHECK(complaints("state_dir: \"s\\0\"\nplugins: [p, \"q\\0\"]\nroutes: {r: {input: {queue: {}}, output: null}}\n") ==
          lines{"f.yaml:1:12: state_dir: " + text, "f.yaml:2:14: plugins: " + text});
    const lines secret = complaints("{description: \"${file:/etc/hostname\\0x}\", input: {queue: {}}, output: null}\n");
    REQUIRE(secret.size() == 1);
    CHECK(secret[0].find("/etc/hostname… cannot be read: " + text) != std::string::npos);
    CHECK(complaints("{description: \"a\\0b\", input: {queue: {any: \"\\0\"}}, output: null}\n").empty());
}

TEST_CASE("what is wrong in an endpoint") {
    CHECK(complaints("input:\n  file:\n    path: x\n    delet: true\noutput: null\n") ==
          lines{"f.yaml:4:5: input.file.delet: unknown key (did you mean \"delete\"?)"});
    CHECK(complaints("input:\n  file: {path: x}\n  queue: {}\noutput: null\n") ==
          lines{"f.yaml:3:3: input: two endpoint types, \"file\" and \"queue\": an endpoint has one type and, optionally, "
                "\"steps\"; if one is an option, indent it under the type"});
    CHECK(complaints("input: { file: {path: x}, step: [] }\noutput: null\n") ==
          lines{"f.yaml:1:27: input.step: unknown key (did you mean \"steps\"?)"});
    CHECK(complaints("input: \"file://x\"\noutput: null\n") ==
          lines{"f.yaml:1:8: input: an endpoint must be a map such as \"TYPE: {…}\", or null"});
    CHECK(complaints("input: { sink: {} }\noutput: null\n") ==
          lines{"f.yaml:1:10: input.sink: \"sink\" cannot be used on an input: it is for outputs"});
    CHECK(complaints("input: null\noutput: null\n") == lines{"f.yaml:1:1: input: \"null\" cannot be used on an input: it is for outputs"});
    CHECK(complaints("input: { file: { format: raw } }\noutput: null\n") == lines{"f.yaml:1:10: input.file.path: missing"});
    CHECK(complaints("input: { file: }\noutput: null\n") == lines{"f.yaml:1:10: input.file.path: missing"});
    CHECK(complaints("input: { file: {path: x} }\noutput: { file: {path: y, delete: true} }\n") ==
          lines{"f.yaml:2:27: output.file.delete: only for an input"});
    CHECK(complaints("input: { file: {path: nonsense} }\noutput: null\n") == lines{"f.yaml:1:10: input.file: makes no sense"});
    CHECK(complaints("input: { custom: {nam: file} }\noutput: null\n") ==
          lines{"f.yaml:1:10: input.custom.name: missing", "f.yaml:1:19: input.custom.nam: unknown key (did you mean \"name\"?)"});
}

TEST_CASE("what is wrong in a step") {
    CHECK(complaints("input: { file: {path: x} }\noutput:\n  sink: {}\n  steps:\n    - again: { backoff: 2 }\n") ==
          lines{"f.yaml:5:16: output.steps[0].again.backoff: unknown key; expected max_attempts"});
    CHECK(complaints("input:\n  file: {path: x}\n  steps:\n    - again: {}\noutput: null\n") ==
          lines{"f.yaml:4:7: input.steps[0].again: \"again\" cannot be used on an input: it is for outputs"});
    CHECK(complaints("input: { file: {path: x}, steps: [again] }\noutput: null\n") ==
          lines{"f.yaml:1:35: input.steps[0]: must be a map with one key, the type of the step"});
    CHECK(complaints("input: { file: {path: x}, steps: {again: {}} }\noutput: null\n") ==
          lines{"f.yaml:1:27: input.steps: must be a list; start each step with \"- \""});
}

TEST_CASE("what is wrong in a step that is spelled custom") {
    const auto said = [](const std::string& input, const std::string& output) {
        return complaints("input: {file: {path: x}, steps: [" + input + "]}\noutput: {sink: {}, steps: [" + output + "]}\n");
    };
    CHECK(said("", "custom: {name: agian}") == lines{"f.yaml:2:28: output.steps[0].custom: no plugin offers the middleware "
                                                     "\"agian\" (did you mean \"again\"?); looked in /x"});
    CHECK(said("custom: {name: again}", "") ==
          lines{"f.yaml:1:34: input.steps[0].custom: \"again\" cannot be used on an input: it is for outputs"});
    CHECK(said("", "custom: {name: again, config: {max_attempts: 0, backoff: 2}}") ==
          lines{"f.yaml:2:73: output.steps[0].custom.config.max_attempts: must be at least 1",
                "f.yaml:2:76: output.steps[0].custom.config.backoff: unknown key; expected max_attempts"});
    CHECK(said("", "custom: {nam: again}") == lines{"f.yaml:2:28: output.steps[0].custom.name: missing",
                                                    "f.yaml:2:37: output.steps[0].custom.nam: unknown key (did you mean \"name\"?)"});
    CHECK(said("", "custom: again") == lines{"f.yaml:2:28: output.steps[0].custom: takes a map with name and config"});
    CHECK(said("custom: {config: 3}", "") == lines{"f.yaml:1:34: input.steps[0].custom.name: missing"});
}

TEST_CASE("an unknown type is an error, in a disabled route a warning, a broken plugin neither") {
    CHECK(complaints("{input: {fiel: {path: x}}, output: null}") ==
          lines{"f.yaml:1:10: input.fiel: no plugin offers the endpoint \"fiel\" (did you mean \"file\"?); looked in /x"});
    CHECK(complaints("{enabled: false, input: {fiel: {path: x}}, output: null}").at(0).starts_with("f.yaml:1:26: warning: input.fiel: "));
    const planned out = plan("routes:\n  a: {input: {cut: {what: ever}}, output: null}\n  b: {input: {queue: {}}, output: null}\n");
    CHECK(out.lines.empty());
    CHECK(out.routes.at(0).broken == "/x/libmqb_cut.so: file too short");
    CHECK(out.routes.at(1).broken.empty());
}

TEST_CASE("promises that a plugin cannot give break the route, and are no error of the file") {
    const planned leaf = plan("routes:\n  a: {input: {file: {path: throws}}, output: null}\n  b: {input: {queue: {}}, output: null}\n");
    CHECK(leaf.lines.empty());
    CHECK(leaf.routes.at(0).broken == "\"file\": x.promises threw: boom");
    CHECK(leaf.routes.at(1).broken.empty());
    const planned above = plan("{input: {file: {path: x}}, output: {file: {path: y}, steps: [again: {max_attempts: 99}]}}\n");
    CHECK(above.lines.empty());
    CHECK(above.routes.at(0).broken.ends_with("y.promises threw: boom"));
    CHECK(complaints("{input: {file: {path: nonsense}}, output: null}") == lines{"f.yaml:1:10: input.file: makes no sense"});
}

TEST_CASE("numbers that would not fit are refused") {
    CHECK(complaints("startup_timeout: 366d\ninput: {file: {path: x}}\noutput: null\n") ==
          lines{"f.yaml:1:1: startup_timeout: must be at most 365d"});
    CHECK(complaints("max_deliveries: 4294967296\ninput: {file: {path: x}}\noutput: null\n") ==
          lines{"f.yaml:1:17: max_deliveries: must be at most 4294967295"});
    CHECK(complaints("dead_letters: {stop_after: -1}\ninput: {file: {path: x}}\noutput: null\n") ==
          lines{"f.yaml:1:28: dead_letters.stop_after: must be at least 0"});
    CHECK(complaints("batch_bytes: 0\ninput: {file: {path: x}}\noutput: null\n") == lines{"f.yaml:1:14: batch_bytes: must be at least 1"});
}

TEST_CASE("an order that is no key and an input that cannot reject are refused") {
    for (const char* text : {"${payload:id}", "${metadata:a}${message:id}", "${metadata:a | raw}", "${message:payload}", "${lane}"}) {
        CAPTURE(text);
        CHECK(complaints("order_by: '" + std::string{text} + "'\ninput: {file: {path: x}}\noutput: null\n").empty());
    }
    CHECK(complaints("order_by: x\ninput: {file: {path: x}}\noutput: null\n") ==
          lines{"f.yaml:1:11: order_by: is the same for all messages; use ${metadata:KEY}, ${payload:FIELD}, ${message:id} or ${lane}"});
    CHECK(complaints("order_by: '${payload:a|up}'\ninput: {file: {path: x}}\noutput: null\n") ==
          lines{"f.yaml:1:11: order_by: unknown filter: the filters are raw and base64\n  ${payload:a|up}\n              ^^"});
    CHECK(complaints("on_error: reject\ninput: {file: {path: x}}\noutput: null\n") ==
          lines{"f.yaml:1:11: on_error: reject needs an input that can reject messages permanently; input.file cannot"});
    CHECK(complaints("on_error: ignore\ninput: {file: {path: x}}\noutput: null\n") ==
          lines{"f.yaml:1:11: on_error: \"ignore\" is not a valid value; expected dead_letter, reject or stop"});
}

TEST_CASE("a handler is the outermost of the output, with what stands in its configuration, and weakens the guarantee") {
    const planned out = plan(
        "handler: {name: work, config: {pace: 3, aside: {sink: {}}}}\ninput: {file: {path: x}}\noutput: {sink: {}, steps: [{again: "
        "{}}]}\n");
    CHECK(out.lines.empty());
    const auto& entries = out.routes.at(0).definition.output.middlewares;
    REQUIRE(entries.size() == 2);
    CHECK(entries[0].type == "again");
    CHECK(entries[1].type == "work");
    CHECK(entries[1].path == "handler");
    CHECK(entries[1].config == R"({"pace":3,"aside":null})");
    CHECK(entries[1].made_by);
    REQUIRE(entries[1].nested.size() == 1);
    CHECK(entries[1].nested[0].where == "/aside");
    CHECK(entries[1].nested[0].endpoint.type == "sink");
    CHECK(complaints("handler: {name: work}\nrequire: [effectively_once]\ninput: {queue: {}}\noutput: {sink: {}}\n")
              .at(0)
              .find("handler.work") != std::string::npos);

    CHECK(complaints("handler: {name: worc}\ninput: {file: {path: x}}\noutput: null\n") ==
          lines{"f.yaml:1:1: handler: no plugin offers the handler \"worc\" (did you mean \"work\"?)"});
    CHECK(complaints("handler: {name: work, config: {pace: x}}\ninput: {file: {path: x}}\noutput: null\n") ==
          lines{"f.yaml:1:38: handler.config.pace: \"x\" is not valid here; expected integer"});
    CHECK(complaints("handler: {config: {}}\ninput: {file: {path: x}}\noutput: null\n") == lines{"f.yaml:1:1: handler.name: missing"});
}

TEST_CASE("each unknown or misplaced key is told with its place, its path and what was probably meant") {
    CHECK(complaints("input: {file: {path: x}}\noutput: {sink: {}, steps: [{again: {max_attemps: 3}}]}\n") ==
          lines{"f.yaml:2:37: output.steps[0].again.max_attemps: unknown key (did you mean \"max_attempts\"?)"});
    CHECK(complaints("input: {file: {path: x}}\noutput: {sink: {}}\nagain: {max_attempts: 3}\n")
              .at(0)
              .starts_with("f.yaml:3:1: again: unknown key"));
    CHECK(complaints("input: {file: {path: x, max_attempts: 3}}\noutput: null\n")
              .at(0)
              .starts_with("f.yaml:1:25: input.file.max_attempts: unknown key"));
    CHECK(complaints("input: {file: {path: x, format: cvs}}\noutput: null\n") ==
          lines{"f.yaml:1:33: input.file.format: \"cvs\" is not a valid value (did you mean \"csv\"?)"});
}

TEST_CASE("wrong types in every place are one clear error each") {
    CHECK(complaints("{input: [1], output: null}").at(0).find("not a list; put several outputs under \"fanout\"") != std::string::npos);
    CHECK(complaints("{input: 1, output: null}") == lines{"f.yaml:1:9: input: an endpoint must be a map such as \"TYPE: {…}\", or null"});
    CHECK(complaints("{input: {file: 5}, output: null}") == lines{"f.yaml:1:16: input.file: \"5\" is not valid here; expected map"});
    CHECK(complaints("{input: {file: [5]}, output: null}") == lines{"f.yaml:1:16: input.file: a list is not valid here; expected map"});
    CHECK(complaints("{input: {file: {path: {}}}, output: null}") ==
          lines{"f.yaml:1:17: input.file.path: a map is not valid here; expected string"});
    CHECK(complaints("{input: {file: {path: x}, steps: 5}, output: null}") == lines{"f.yaml:1:27: input.steps: must be a list"});
    CHECK(complaints("{input: {file: {path: x}, steps: [5, [6]]}, output: null}").size() == 2);
    CHECK(complaints("routes: 5") == lines{"f.yaml:1:1: routes: must be a map of routes"});
    CHECK(complaints("routes: {r: []}") == lines{"f.yaml:1:10: routes.r: a route is a map with an input and an output"});
    CHECK(complaints("endpoints: 5") == lines{"f.yaml:1:1: endpoints: must be a map of names to endpoints"});
    CHECK(complaints("env_vars: 5") == lines{"f.yaml:1:1: env_vars: must be a map of names to strings"});
    CHECK(complaints("plugins: {a: b}") == lines{"f.yaml:1:1: plugins: must be a list of files"});
    CHECK(complaints("log: 5") == lines{"f.yaml:1:1: log: takes a map with level and format"});
    CHECK(complaints("{require: ordered, input: {file: {path: x}}, output: null}") ==
          lines{"f.yaml:1:11: require: \"ordered\" is not valid here; expected list"});
    CHECK(complaints("{dead_letters: 5, input: {file: {path: x}}, output: null}") ==
          lines{"f.yaml:1:16: dead_letters: \"5\" is not valid here; expected map"});
    CHECK(complaints("{dead_letters: {endpoint: 5}, input: {file: {path: x}}, output: null}") ==
          lines{"f.yaml:1:27: dead_letters.endpoint: an endpoint must be a map such as \"TYPE: {…}\", or null"});
    CHECK(complaints("5").size() == 1);
    CHECK(complaints("\"\"") == lines{"f.yaml:1:1: a route file must be a map of routes"});
}

TEST_CASE("steps may be numbered") {
    const planned out =
        plan("{input: {queue: {}}, output: {sink: {}, steps: {'10': {again: {max_attempts: 10}}, '2': {again: {max_attempts: 2}}}}}");
    CHECK(out.lines.empty());
    REQUIRE(out.routes.at(0).definition.output.middlewares.size() == 2);
    CHECK(out.routes.at(0).definition.output.middlewares[0].config == R"({"max_attempts":10})");
    CHECK(out.routes.at(0).definition.output.middlewares[1].config == R"({"max_attempts":2})");
}

TEST_CASE("every error of a file is told at once, in the order of the file") {
    const lines found = complaints(
        "routes:\n  a:\n    batch_size: x\n    input: {file: {pth: 1}}\n    output: null\n  b:\n    output: {fiel: {}}\n    inptu: {}\n");
    CHECK(found.size() == 6);
    CHECK(found.front().starts_with("f.yaml:3:17: routes.a.batch_size: "));
    CHECK(found.back().starts_with("f.yaml:8:5: routes.b.inptu: "));
}

TEST_CASE("an omitted output is an error, unless null is spelled out or a handler takes the messages") {
    const std::string text = R"(.output: is missing or empty; name an endpoint, or write "null: {}" to discard the messages)";
    CHECK(complaints("routes:\n  a: {input: {queue: {}}}\n  b: {input: {queue: {}}, output: }\n  c: {input: {queue: {}}, output: null}\n"
                     "  d: {input: {queue: {}}, handler: {name: work}}\n  e: {input: {queue: {}}, output: {}}\n") ==
          lines{"f.yaml:2:3: routes.a" + text, "f.yaml:3:27: routes.b" + text, "f.yaml:6:27: routes.e" + text});
}

TEST_CASE("an endpoint type may be named steps") {
    findings found;
    for (const char* text : {"{steps: [1]}", "{steps: {a: 1}}"})
        CHECK(read_endpoint(*read_document("f.yaml", text, found), {}, "input", found).what.type == "steps");
    CHECK_FALSE(found.has_errors());
}
