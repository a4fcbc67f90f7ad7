#include "json_children.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "json_check.hpp"

using namespace mqb::formats;

namespace {

std::vector<std::string> children_as_text(std::string_view text) {
    std::vector<std::string> seen;
    const auto add = [&](std::string_view key, std::string_view value) { seen.push_back(std::string(key).append(" = ").append(value)); };
    CHECK(static_cast<bool>(scan_json_children(text, add)));
    return seen;
}

}  // namespace

TEST_CASE("members are found with their values as written") {
    CHECK(children_as_text(" { \"a\" : 1.50 , \"b\\\"\":\"x,}\\\\\", \"c\":{\"d\":[1,\"]\"]} ,\"e\":[ ] , \"f\":true} ") ==
          std::vector<std::string>{"a = 1.50", "b\\\" = \"x,}\\\\\"", "c = {\"d\":[1,\"]\"]}", "e = [ ]", "f = true"});
}

TEST_CASE("elements are found, and scalars have none") {
    CHECK(children_as_text("[1, \"two\",[3],{\"f\":4} ,null]") ==
          std::vector<std::string>{" = 1", " = \"two\"", " = [3]", " = {\"f\":4}", " = null"});
    for (const char* childless : {"1", "\"a\"", "null", " true ", "{}", " [ ] "}) CHECK(children_as_text(childless).empty());
}

TEST_CASE("only whole JSON values are JSON, and one check serves many texts") {
    for (const char* good : {"1", "-1.5e3", "\"\\u00e9\"", "[1, {\"a\":null}]", " {} ", "true", "\n[]\n"}) {
        CAPTURE(good);
        CHECK(is_json(good));
    }
    for (const char* bad :
         {"", " ", "{", "{\"a\":}", "[1,]", "01", "nul", "\"a", "\"\xff\"", "\"\x01\"", "{} {}", "1 2", "'a'", "\"\\ud800\"", "// c\n1"}) {
        CAPTURE(bad);
        CHECK(!is_json(bad));
        CHECK(is_json("[{}]"));
    }
    CHECK(is_json(std::string(500, '[') + std::string(500, ']')));
    CHECK(!is_json(std::string(1001, '[') + std::string(1001, ']')));
}
