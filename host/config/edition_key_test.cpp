#include "host/config/planned_text.hpp"

#include <format>

namespace {

using namespace mqb::config;
using fakes::complaints;
using fakes::lines;

constexpr const char* route = "routes: {r: {input: {file: {path: x}}, output: {sink: {}}}}\n";

}  // namespace

TEST_CASE("edition 2 is recorded and changes no option") {
    const fakes::planned plain = fakes::plan(route), stated = fakes::plan(std::string{"edition: 2\n"} + route);
    REQUIRE(stated.lines == lines{});
    CHECK_FALSE(plain.routes.at(0).states_edition);
    CHECK(stated.routes.at(0).states_edition);
    CHECK(stated.routes.at(0).options_json == plain.routes.at(0).options_json);
    CHECK(stated.routes.at(0).definition.input.config == plain.routes.at(0).definition.input.config);
}

TEST_CASE("edition 1 gives one error, whatever else the file has") {
    CHECK(complaints("edition: 1\nlog_level: info\nr: {input: {file: {path: x}, middlewares: []}}\n") ==
          lines{"f.yaml:1:1: edition: 1 is no longer supported; convert the file with `mqbridge upgrade --write` of version 0.5.0, "
                "which writes \"edition: 2\""});
}

TEST_CASE("any other edition gives one error") {
    for (const std::string value : {"3", "two", "null", "[2]", "'${EDITION:-2}'"})
        CHECK(complaints(std::format("edition: {}\n{}", value, route)) ==
              lines{"f.yaml:1:1: edition: must be 2, written as a number, or be left out"});
}

TEST_CASE("a file with the key is never read as one of mq-bridge") {
    CHECK(complaints("edition: 2\nr: {input: {queue: {}}, output: null}\n") ==
          lines{R"(f.yaml:2:1: r: named routes go under the key "routes")"});
    CHECK(complaints("edition: 2\ninput: {queue: {}, middlewares: []}\noutput: null\n") ==
          lines{R"(f.yaml:2:20: input.middlewares: is a retired name; write "steps", with the entries in reverse order)"});
}
