// What expressions of existing route files give: row by row as observed, and where that looked wrong, the sane result.
#include "core/expressions/trial_test.hpp"

#include <doctest/doctest.h>

using namespace mqb::core::expressions;

namespace {

constexpr std::string_view payload = R"({"a":7,"b":2,"s":"ab","t":"5","n":null,"l":[3,1,2],"o":{"x":1,"y":{"z":2}}})";

bool fails(const std::string& result) { return result.starts_with("error: "); }

}  // namespace

TEST_CASE("operators of a transform") {
    const std::pair<const char*, const char*> rows[] = {
        {"a / b", "3.5"},
        {"a % b", "1"},
        {"2 ^ 3 ^ 2", "512"},
        {"-a + b", "-5"},
        {R"(s + "c")", R"("abc")"},
        {R"(a > 3 ? "hi" : "lo")", R"("hi")"},
        {R"(n ?? "d")", R"("d")"},
        {"missing ?? 1", "1"},
        {"not (a == 7)", "false"},
        {"a in [1..7]", "true"},
        {"a in (1..7)", "false"},
        {"a in [7, 8]", "true"},
        {"a not in [7, 8]", "false"},
        {R"(asText(a == "7"))", "false"},
        {"asText(t == 5)", "false"},
        {"null == missing", "true"},
        {"0.1 + 0.2", "0.3"},
        {"1 / 3", "0.3333333333333333333333333333"},  // observed: 0.33333333333333337, which is no third
        {"9007199254740993", "9007199254740993"},
        {"`v=${a}`", R"("v=7")"},
        {"{k: a, j: b}", R"({"k":7,"j":2})"},  // observed: the keys sorted
        {"$root.a", "7"},
        {"a = 3; a + 1", "4"},
    };
    for (const auto& row : rows) CHECK_MESSAGE(transformed(row.first, payload) == row.second, row.first);
}

TEST_CASE("what is an error of a transform") {
    for (const char* expression : {"s + a", "t + 1", "missing + 1", R"("a" in s)", R"(number("x"))", "l[0.5]", "t > 4", R"(1 < "2")",
                                   "min([])", "1 / 0", "a % 0", R"(bool(""))", R"(bool("abc"))", "missing > 1"})
        CHECK_MESSAGE((fails(transformed(expression, payload)) || transformed(expression, payload).starts_with("compile: an index")),
                      expression << " is " << transformed(expression, payload));
    CHECK(transformed("shuffle(l)", payload).starts_with("compile: there is no function \"shuffle\""));
    CHECK(transformed("1 / 0", payload) == "error: division by zero");
}

TEST_CASE("paths, indexes and slices") {
    const std::pair<const char*, const char*> rows[] = {
        {"o.y.z", "2"},       {R"(o["x"])", "1"},          {"l[0]", "3"},     {"l[9]", "null"},        {"l[0:1]", "[3,1]"},
        {"s[0:0]", R"("a")"}, {"l[1:]", "[1,2]"},          {"l[:0]", "[3]"},  {"l[5:9]", "[]"},        {"s[1]", R"("b")"},
        {"n.x.y", "null"},    {"$root.o.y", R"({"z":2})"}, {"l[a - 6]", "1"}, {R"(o["" + "x"])", "1"}, {R"(o[s[0:0]])", "null"},
    };
    for (const auto& row : rows) CHECK_MESSAGE(transformed(row.first, payload) == row.second, row.first);
}

TEST_CASE("functions") {
    const std::pair<const char*, const char*> rows[] = {
        {"len(s)", "2"},
        {"len(l)", "3"},
        {"sum(l)", "6"},
        {"avg(l)", "2"},
        {"max(l)", "3"},
        {"median(l)", "2"},
        {"min(l)", "1"},
        {"map(l, # * 2)", "[6,2,4]"},
        {"filter(l, # > 1)", "[3,2]"},
        {"count(l, # > 1)", "2"},
        {"some(l, # == 2)", "true"},
        {"all(l, # > 0)", "true"},
        {"none(l, # > 5)", "true"},
        {"one(l, # == 3)", "true"},
        {"flatMap([[1],[2]], #)", "[1,2]"},
        {"map([1, 2], some([9, 8], # == 9) ? # : 0)", "[1,2]"},
        {"map([1, 2], count([1, 2, 3], # > 1) + #)", "[3,4]"},
        {"round(2.5)", "3"},
        {"round(-2.5)", "-3"},
        {"round(2.345, 2)", "2.35"},
        {"floor(-1.5)", "-2"},
        {"trunc(1.99)", "1"},
        {R"(number("1e3"))", "1000"},
        {"string(1.50)", R"("1.50")"},
        {"string(null)", R"("null")"},
        {R"(bool("true"))", "true"},
        {"type(l)", R"("array")"},
        {"keys(o)", R"(["x","y"])"},
        {"values(o)", R"([1,{"z":2}])"},
        {R"(split("a,b", ","))", R"(["a","b"])"},
        {R"x(extract("a1b2","([0-9]).*([0-9])"))x", R"(["1b2","1","2"])"},
        {"merge([{q:1},{r:2}])", R"({"q":1,"r":2})"},
        {R"(fuzzyMatch("abc","abd"))", "0.666666666666667"},
        {R"(fuzzyMatch("abcd","abdc"))", "0.75"},
        {R"(fuzzyMatch("ca","abc"))", "0.333333333333333"},
        {R"(fuzzyMatch("", ""))", "1"},
        {"median([1, 2, 3, 10])", "2.5"},
        {"mode([2, 1, 2, 1, 3])", "1"},
        {"merge({a: 1, b: 2}, {a: 3})", R"({"a":3,"b":2})"},
        {"mergeDeep({a: {b: 1, c: 2}}, {a: {b: 3}}, {d: 4})", R"({"a":{"b":3,"c":2},"d":4})"},
        {R"(isNumeric("1.0"))", "true"},
        {"contains(l, 3)", "true"},
    };
    for (const auto& row : rows) CHECK_MESSAGE(transformed(row.first, payload) == row.second, row.first);
}

TEST_CASE("a filter over a field that may be missing, or a text") {
    struct row {
        const char *payload, *expression, *result;
    };
    const row rows[] = {
        {R"({"amount":"150"})", "amount > 100", "keep"},
        {R"({"amount":" 150 "})", "amount > 100", "keep"},
        {R"({"amount":"1e3"})", "amount > 100", "keep"},
        {R"({"amount":null})", "amount > 100", "drop"},
        {"{}", "amount > 100", "drop"},
        {"{}", "amount != 5", "keep"},
        {"{}", "amount == null", "keep"},
        {"{}", "not (amount > 100)", "keep"},    // observed: dropped
        {"{}", "amount > 100 or true", "keep"},  // observed: dropped
        {"{}", "amount * 2 > 100", "drop"},
        {"{}", "100 < amount", "drop"},
        {R"({"a":1,"b":"1"})", "asText(a == b)", "drop"},
        {R"({"n":"7"})", "n in [7, 8]", "keep"},
        {R"({"n":"7"})", "asText(n in [7, 8])", "drop"},
        {R"({"n":"x"})", "n not in [7, 8]", "keep"},
        {R"({"zip":"01234"})", R"(zip == "01234")", "keep"},
        {R"({"zip":"01234"})", "zip == 1234", "keep"},
        {R"({"x":true})", "x", "keep"},
        {R"({"meta":{"q":1}})", "meta.q == 1", "drop"},
        {R"({"a":1})", "a == 1 || b > 2", "keep"},
        {R"({"n":1.0})", "n == 1", "keep"},
        {R"({"n":1e2})", "n == 100", "keep"},
        {R"({"items":[{"n":2}]})", "items[0].n == 2", "keep"},
        {R"({"n":"-5"})", "n == -5", "keep"},
        {R"({"n":"abc"})", "n == 5", "drop"},
        {"{}", "some(items, # > 1)", "drop"},
        {"{}", "startsWith(name, 'a')", "drop"},
        {"{}", "matches(name, '^a')", "drop"},
        {"{}", "not contains(tags, 'x')", "keep"},
        {"{}", "x", "error: the result must be a boolean, but is null: the field is missing"},
        {"{}", "x ?? false", "drop"},
        {"{}", "some(items, # > 1) or true", "keep"},
    };
    for (const row& r : rows) CHECK_MESSAGE(filtered(r.expression, r.payload) == r.result, r.payload << ' ' << r.expression);
}

TEST_CASE("what is an error of a filter") {
    CHECK(filtered("amount > 100", R"({"amount":"abc"})") == "error: the string in \"amount\" is not a number");
    CHECK(fails(filtered("a == b", R"({"a":1,"b":"1"})")));
    CHECK(fails(filtered("a > b", R"({"a":1,"b":"1"})")));
    CHECK(fails(filtered("amount * 2 > 100", R"({"amount":"99"})")));
    CHECK(filtered("x", R"({"x":1})") == "error: the result must be a boolean, but is of type number");
    CHECK(filtered("x == 1", "[1]") == "error: the payload must be a JSON object, but is of type array");
    CHECK(filtered("x == 1", "text") ==
          "error: the payload is not structured JSON: it has a syntax error at byte 0; convert it to JSON in an earlier step, or read it "
          "as $text");
    CHECK(filtered("a = 1", R"({"a":1})") == "compile: \"=\" is an assignment, which a filter does not allow (did you mean \"==\"?)");
}

TEST_CASE("metadata alone never looks at the payload") {
    const metadata_list metadata = {{"mq_bridge.original_format", "raw"}, {"n", "3"}};
    CHECK(filtered("meta[\"mq_bridge.original_format\"] == 'raw'", "text", metadata) == "keep");
    CHECK(filtered("meta.n == 3", "{broken", metadata) == "keep");
    CHECK(filtered("meta.none == null", "", metadata) == "keep");
    const auto p = compile("meta.n == 3 and meta.n != meta[\"a b\"]", purpose::filter);
    REQUIRE(p.has_value());
    CHECK_FALSE(p->needs_payload());
    CHECK(p->metadata_keys() == std::vector<std::string>{"n", "a b"});
}
