#include "json/path.hpp"
#include "json/text.hpp"
#include "json/tree.hpp"
#include "support/json_of.hpp"

#include <doctest/doctest.h>

namespace {

namespace base = mqb::base;
namespace json = mqb::json;

std::string nested(std::size_t depth) { return std::string(depth, '[') + std::string(depth, ']'); }

std::string zeros(std::size_t count) {
    std::string text = "[0";
    while (text.size() < 2 * count) text += ",0";
    return text + ']';
}

}  // namespace

TEST_CASE("a fault has its cause and its position") {
    const std::pair<std::string, std::string> rows[] = {
        {"", "it is empty"},
        {"[1", "it ends before its value is complete at byte 2"},
        {"\"a", "it ends before its value is complete at byte 2"},
        {R"({"id":1,"x":[1,]})", "it has a trailing comma at byte 15"},
        {"\xef\xbb\xbf[1,]", "it has a trailing comma at byte 6"},
        {"[{[1]]", "it has a syntax error at byte 2"},
        {"[1}", "it has a syntax error at byte 2"},
        {"[01]", "it has a syntax error at byte 2"},
        {"[1.]", "it has a syntax error at byte 3"},
        {"[1e+]", "it has a syntax error at byte 4"},
        {"[tru]", "it has a syntax error at byte 1"},
        {R"({"a" 1})", "it has a syntax error at byte 5"},
        {std::string("1\0", 2), "it has more text after its value at byte 1"},
        {"{} {}", "it has more text after its value at byte 3"},
        {"[1] // one", "it has a comment at byte 4"},
        {"{'a':1}", "it has a single quote instead of a double quote at byte 1"},
        {"[NaN]", "it has NaN or Infinity, which JSON does not allow, at byte 1"},
        {"\"a\tb\"", "it has an unescaped control character in a string at byte 2"},
        {"\"longer than one chunk \xe4 and another one\"", "it is not UTF-8 at byte 23"},
        {R"("\x41")", "it has an invalid escape sequence at byte 1"},
        {R"("\u-123")", "it has an invalid escape sequence at byte 1"},
        {R"("cut \ud83d")", "it has an unpaired surrogate, which is half of a character, at byte 5"},
        {nested(1001), "it is nested deeper than 1000 levels at byte 1000"},
    };
    for (const auto& row : rows) CHECK(base::scan_json(row.first).fault() == row.second);
    CHECK(base::scan_json(nested(1000)).depth == 1000);
    CHECK(base::scan_json("\xef\xbb\xbf [ -1e400 ]\r\n").value == "[ -1e400 ]");
}

TEST_CASE("UTF-8 is judged alike at every position of a long string") {
    for (const std::string_view piece :
         {"é", "€", "अ", "힣", "😀", "\x80", "\xc1\xbf", "\xc3", "\xe2\x82", "\xe2é", "\xe0\x9f\x80", "\xed\xa0\x80", "\xf5\x80\x80\x80"}) {
        for (std::size_t gap = 0; gap < 35; ++gap) {
            const std::string start = "\"é" + std::string(gap, 'x');
            const base::scanned_json scanned = base::scan_json(start + std::string(piece) + "€€€€€€€\"");
            CHECK(scanned.offset == (mqb::sdk::is_utf8(piece) ? 0 : start.size()));
        }
    }
}

TEST_CASE("values keep their text, and strings and names are unescaped") {
    json::document document;
    const json::node root = document.read(R"( {"a\u0062" : [ 1.50 , {"c":null}, true ], "s":"\ud83d\ude00\n", "":{}} )");
    const std::string_view first_name = root.first_child().name;
    CHECK(root.size() == 3);
    CHECK(root["ab"].raw == R"([ 1.50 , {"c":null}, true ])");
    CHECK(root["ab"]["0"].text == "1.50");
    CHECK(root["ab"]["2"].name.empty());
    CHECK(root["ab"]["1"]["c"].exists());
    CHECK_FALSE(root["ab"]["3"]["c"].exists());
    CHECK(root["s"].text == "😀\n");
    CHECK(root[""].is_object());
    CHECK(first_name == "ab");
}

TEST_CASE("levels that are not indexed are still validated") {
    json::document document({.levels = 1});
    const json::node root = document.read(R"([{"a":[1]},2])");
    CHECK(root["0"].raw == R"({"a":[1]})");
    CHECK(root["0"].size() == 0);
    CHECK(root["1"].raw == "2");
    CHECK_THROWS_WITH(document.read("[[[1,]]]", "the key"), "the key is not valid JSON: it has a trailing comma at byte 5");
}

TEST_CASE("a forwarding reader passes half of a character on, but does not decode it") {
    json::document_pool pool;
    const json::node root = pool.read(R"({"x":["\ud83d"],"y":"\n"})");
    CHECK(pool.read(nested(100'000)).is_array());
    CHECK(root["x"].raw == R"(["\ud83d"])");
    CHECK(root["y"].text == "\n");
    CHECK_THROWS_WITH(root["x"]["0"], doctest::Contains("half of a character, at byte 7"));
}

TEST_CASE("each reader has one rule for a repeated key") {
    constexpr std::string_view text = R"([{"a":1,"\u0061":2}])";
    CHECK(field_at(json::document().read(text), "0.a") == "2");
    CHECK(field_at(json::document_pool().read(text), "0.a") == "1");
    CHECK(mqb::support::json_of(json::read_tree(text)) == R"([{"a":1,"a":2}])");
    CHECK_THROWS_WITH(json::tree_reader().read(text), R"(the JSON repeats the key "a")");
}

TEST_CASE("a reused tree keeps nothing of the previous text") {
    json::tree_reader reader;
    for (const std::string text : {R"({"a":[1,"x"],"b":true})", R"({"c":{"d":false}})", "[null]", "1e400"})
        CHECK(mqb::support::json_of(reader.read(text)) == text);
}

TEST_CASE("only a reader with a limit refuses many values") {
    const std::string text = zeros(1'100'000);
    CHECK(json::document().read(text).size() == 1'100'000);
    CHECK_THROWS_WITH(json::read_tree(text), "the JSON has more than 1000000 values at byte 1999999");
}

TEST_CASE("pointers and paths find and replace values") {
    json::document document;
    const json::node root = document.read(R"({"a/~":[0,7],"x.y":2,"n":null,"e":{ }})");
    CHECK(value_at(root, "/a~1~0/1").raw == "7");
    CHECK(field_at(root, "x.y") == "2");
    CHECK(field_at(root, "n").empty());
    CHECK(with_field(root, "n.m", "1") == R"({"a/~":[0,7],"x.y":2,"n":{"m":1},"e":{ }})");
    CHECK(with_field(root["e"], "k", "[\n1]") == R"({ "k":[1]})");
    CHECK_FALSE(with_field(root, "a/~.0.k", "1"));
}

TEST_CASE("a number becomes a machine type only if one holds it") {
    const auto number = [](std::string_view text) { return machine_number_of(json::document().read(text)); };
    CHECK(std::get<std::int64_t>(number("-9223372036854775808")) == INT64_MIN);
    CHECK(std::get<std::uint64_t>(number("18446744073709551615")) == UINT64_MAX);
    CHECK(std::get<double>(number("1.0")) == 1);
    CHECK(std::get<double>(number("5e-324")) > 0);
    CHECK(std::get<double>(number("1e-999")) == 0);
    for (const char* text : {"18446744073709551616", "1e400", "\"1\""}) CHECK(number(text).index() == 0);
}

TEST_CASE("text is written and rewritten") {
    std::string output = "{";
    json::begin_member(output, "a");
    output += json::compact(R"([ 1 , "x \" y" ])");
    json::begin_member(output, json::unquoted(R"("\u0062")"));
    json::append_jackson_string(output, "\b\x1f😀");
    CHECK(output == R"({"a":[1,"x \" y"],"b":"\b\u001F\uD83D\uDE00")");
}
