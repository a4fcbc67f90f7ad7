#include "host/config/overrides.hpp"

#include "host/config/planned_text.hpp"

#include <doctest/doctest.h>

#include <string>

using namespace mqb::config;
using fakes::complaints;
using fakes::lines;
using fakes::plan;
using fakes::planned;

namespace {

constexpr const char* orders =
    "routes:\n  orders-EU:\n    batch_size: 5\n    input: {file: {path: x}}\n"
    "    output: {sink: {}, steps: [{again: {}}, {again: {max_attempts: 2}}]}\n";

}  // namespace

TEST_CASE("an override replaces what is there, whatever the case of its name") {
    const planned out = plan(orders, {{"MQB__ORDERS_EU__BATCH_SIZE", "7"}, {"MQB__orders_eu__Input__File__Path", "y: {z"}});
    CHECK(out.lines.empty());
    CHECK(out.routes.at(0).definition.batch_size == 7);
    CHECK(out.routes.at(0).definition.input.config == R"({"path":"y: {z","format":"normal","delete":false})");
}

TEST_CASE("an override may say a key that the file does not say") {
    const planned out = plan(orders, {{"MQB__ORDERS_EU__CONCURRENCY", "3"},
                                      {"MQB__ORDERS_EU__INPUT__FILE__FORMAT", "raw"},
                                      {"MQB__LOG__LEVEL", "debug"},
                                      {"MQB__ORDERS_EU__DEAD_LETTERS__STOP_AFTER", "4"}});
    CHECK(out.lines.empty());
    CHECK(out.routes.at(0).definition.concurrency == 3);
    CHECK(out.routes.at(0).definition.input.config == R"({"path":"x","format":"raw","delete":false})");
    CHECK(out.routes.at(0).definition.dead_letters.stop_after == 4);
    CHECK(out.set.all_settings().log_level == "debug");
}

TEST_CASE("a place in a list changes that element alone") {
    const planned out = plan(orders, {{"MQB__ORDERS_EU__OUTPUT__STEPS__0__AGAIN__MAX_ATTEMPTS", "9"}});
    CHECK(out.lines.empty());
    const auto& list = out.routes.at(0).definition.output.middlewares;
    REQUIRE(list.size() == 2);
    CHECK(list[1].config == R"({"max_attempts":9})");
    CHECK(list[0].config == R"({"max_attempts":2})");
    CHECK(complaints(orders, {{"MQB__ORDERS_EU__OUTPUT__STEPS__2__AGAIN__MAX_ATTEMPTS", "9"}}) ==
          lines{"MQB__ORDERS_EU__OUTPUT__STEPS__2__AGAIN__MAX_ATTEMPTS: matches no setting: routes.orders-EU.output.steps is a list of 2 "
                "entries, counted from 0"});
    CHECK(complaints(orders, {{"MQB__ORDERS_EU__OUTPUT__STEPS__X", "9"}}).size() == 1);
}

TEST_CASE("the routes of every form are reached") {
    const std::string ends = "{input: {file: {path: x}}, output: null}";
    const auto batch_size = [](const std::string& text, const std::string& variable) {
        return plan(text, {{variable, "7"}}).routes.at(0).definition.batch_size;
    };
    CHECK(batch_size("routes: {a: " + ends + '}', "MQB__ROUTES__A__BATCH_SIZE") == 7);
    CHECK(batch_size("routes: {a: " + ends + '}', "MQB__A__BATCH_SIZE") == 7);
    CHECK(batch_size(ends, "MQB__BATCH_SIZE") == 7);
    CHECK(batch_size("routes: {a__b: " + ends + ", a: " + ends + '}', "MQB__A__B__BATCH_SIZE") == 7);
    const planned two =
        plan({{"a.yaml", "routes: {a: " + ends + '}'}, {"b.yaml", "routes: {b: " + ends + '}'}}, {{"MQB__B__BATCH_SIZE", "7"}});
    CHECK(two.lines.empty());
    CHECK(two.routes.at(0).definition.batch_size == 512);
    CHECK(two.routes.at(1).definition.batch_size == 7);
}

TEST_CASE("an endpoint may be replaced by null and an aliased one changes alone") {
    CHECK(plan(orders, {{"MQB__ORDERS_EU__OUTPUT", "null"}}).routes.at(0).definition.output.type == "null");
    const planned out = plan("routes:\n  a: {input: &in {file: {path: x}}, output: null}\n  b: {input: *in, output: null}\n",
                             {{"MQB__A__INPUT__FILE__PATH", "y"}});
    CHECK(out.routes.at(0).definition.input.config == R"({"path":"y","format":"normal","delete":false})");
    CHECK(out.routes.at(1).definition.input.config == R"({"path":"x","format":"normal","delete":false})");
}

TEST_CASE("what addresses nothing is an error with the name of the variable") {
    CHECK(
        complaints(orders, {{"MQB__ORDRES_EU__BATCH_SIZE", "7"}}) ==
        lines{"MQB__ORDRES_EU__BATCH_SIZE: matches no setting: there is no route and no key \"ordres_eu\" (did you mean \"orders_eu\"?)"});
    CHECK(complaints(orders, {{"MQB__ORDERS_EU__BATCH_SIZ", "7"}}) ==
          lines{"MQB__ORDERS_EU__BATCH_SIZ: routes.orders-EU.batch_siz: unknown key (did you mean \"batch_size\"?)"});
    CHECK(complaints(orders, {{"MQB__ORDERS_EU__INPUT__FILE__PTH", "7"}}) ==
          lines{"MQB__ORDERS_EU__INPUT__FILE__PTH: routes.orders-EU.input.file.pth: unknown key (did you mean \"path\"?)"});
    CHECK(complaints(orders, {{"MQB__ORDERS_EU__INPUT__FILE__PATH__X", "7"}}) ==
          lines{"MQB__ORDERS_EU__INPUT__FILE__PATH__X: matches no setting: routes.orders-EU.input.file.path is a scalar"});
    CHECK(complaints(orders, {{"MQB__ORDERS_EU__INPUT__QUEUE__X", "7"}})
              .at(0)
              .starts_with("MQB__ORDERS_EU__INPUT__QUEUE__X: routes.orders-EU.input: two endpoint types, \"file\" and \"queue\""));
    CHECK(complaints("routes:\n  a-b: {input: {queue: {}}, output: null}\n  a_b: {input: {queue: {}}, output: null}\n",
                     {{"MQB__A_B__BATCH_SIZE", "7"}}) ==
          lines{"MQB__A_B__BATCH_SIZE: \"a-b\" and \"a_b\" have the same spelling in a variable name, so the override is ambiguous"});
    CHECK(complaints("env_vars: {A: x}\n" + std::string{orders}, {{"MQB__ENV_VARS__A", "y"}}) ==
          lines{"MQB__ENV_VARS__A: cannot override \"env_vars\"; set the variable itself"});
    std::string deep = "MQB__ORDERS_EU";
    for (int i = 0; i < 20'000; ++i) deep += "__A";
    CHECK(complaints(orders, {{deep, "y"}}) == lines{deep + ": has more than 64 parts"});
}

TEST_CASE("a value is typed by the schema, and its mistakes have the name of the variable") {
    CHECK(complaints(orders, {{"MQB__ORDERS_EU__BATCH_SIZE", "many"}}) ==
          lines{"MQB__ORDERS_EU__BATCH_SIZE: routes.orders-EU.batch_size: \"many\" is not valid here; expected integer"});
    CHECK(complaints(orders, {{"MQB__ORDERS_EU__BATCH_SIZE", "0"}}) ==
          lines{"MQB__ORDERS_EU__BATCH_SIZE: routes.orders-EU.batch_size: must be at least 1"});
    const planned secret = plan("{input: {login: {}}, output: null}", {{"MQB__INPUT__LOGIN__PASSWORD", "0123"}});
    CHECK(secret.routes.at(0).definition.input.config == R"({"password":"0123"})");
    CHECK(secret.secrets == std::vector<std::string>{"0123"});
}

TEST_CASE("empty values and other variables say nothing, and values are not expanded") {
    CHECK(complaints(orders, {{"MQB__ORDERS_EU__BATCH_SIZE", ""}, {"MQB_PLUGIN_PATH", "x"}, {"MQB__NOWHERE", ""}}).empty());
    CHECK(plan("{input: {login: {user: x}}, output: null}", {{"MQB__INPUT__LOGIN__USER", "${A}"}, {"A", "b"}})
              .routes.at(0)
              .definition.input.config == R"({"user":"${A}"})");
}
