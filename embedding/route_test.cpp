#include "embedding/route.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

using namespace mqb::embedding;

TEST_CASE("a route in code is the text of a route file") {
    const route r = route{"orders"}
                        .input(endpoint{"file", R"({"path": "a \"b\""})"}.step(middleware{"filter", R"("x > 1")"}).step(middleware{"id"}))
                        .output(endpoint{"switch", R"({"key": "k"})"}.set("default", endpoint{"null"}))
                        .handler("work", R"({"pace": 2})")
                        .set("concurrency", 4)
                        .set("exit_on_empty", true)
                        .set("on_error", "reject")
                        .set_json("require", R"(["ordered"])");
    CHECK(r.faults().empty());
    CHECK(r.json() ==
          R"({"routes": {"orders": {"input": {"file": {"path": "a \"b\""}, "steps": [{"filter": "x > 1"}, {"id": null}]}, )"
          R"("output": {"switch": {"key": "k", "default": {"null": null}}}, "handler": {"name": "work", "config": {"pace": 2}}, )"
          R"("concurrency": 4, "exit_on_empty": true, "on_error": "reject", "require": ["ordered"]}}})");
}

TEST_CASE("endpoints in endpoints stand at a key, in a list, and in steps") {
    CHECK(endpoint{"fanout"}.add(endpoint{"a"}).add(endpoint{"b", "1"}).json() == R"({"fanout": [{"a": null}, {"b": 1}]})");
    CHECK(endpoint{"fanout", R"([{"a": null} ])"}.add(endpoint{"b"}).json() == R"({"fanout": [{"a": null} , {"b": null}]})");
    CHECK(endpoint{"a"}.step(middleware{"dlq", " { } "}.set("endpoint", endpoint{"b"})).json() ==
          R"({"a": null, "steps": [{"dlq":  { "endpoint": {"b": null}}}]})");
}

TEST_CASE("numbers stay as they were written") {
    CHECK(endpoint{"a", R"({"n": 12345678901234567890123, "x": 1.10})"}.set("b", endpoint{"c"}).json() ==
          R"({"a": {"n": 12345678901234567890123, "x": 1.10, "b": {"c": null}}})");
}

TEST_CASE("what is no JSON is told with its place, all of it at once") {
    const route r = route{"orders"}
                        .input(endpoint{"file", "{path: 1}"}.step(middleware{"id", "[1"}))
                        .output(endpoint{"", "{}"})
                        .handler("work", "}")
                        .set_json("require", "")
                        .set_json("x", "1, 2");
    const std::vector<std::string> all = r.faults();
    REQUIRE(all.size() == 6);
    CHECK(all[0].starts_with("orders.input.file: the options are not JSON: "));
    CHECK(all[1].starts_with("orders.input.steps[0].id: the options are not JSON: "));
    CHECK(all[2] == "orders.output: the type is empty");
    CHECK(all[3].starts_with("orders.handler.config: is not JSON: "));
    CHECK(all[4] == "orders.require: is not JSON: it is empty");
    CHECK(all[5].starts_with("orders.x: is not JSON: "));
}

TEST_CASE("options that are no map or list take no endpoint") {
    std::vector<std::string> all;
    endpoint{"a", "[]"}.set("k", endpoint{"b"}).add_faults("o", all);
    endpoint{"a", "{}"}.add(endpoint{"b"}).add_faults("o", all);
    endpoint{"a"}.add(endpoint{"b"}).set("k", endpoint{"b"}).add_faults("o", all);
    REQUIRE(all.size() == 3);
    CHECK(all[0] == "o.a: set() needs options that are a JSON object");
    CHECK(all[1] == "o.a: add() needs options that are a JSON array");
    CHECK(all[2] == "o.a: add() and set() cannot be used on the same options");
}
