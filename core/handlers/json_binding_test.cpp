#include "core/handlers/json_binding.hpp"

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include <doctest/doctest.h>

#include <cstdint>
#include <list>
#include <map>
#include <vector>

using namespace mqb::core;

namespace {

enum class colour { red, green };
BOOST_DESCRIBE_ENUM(colour, red, green)

struct item {
    std::string name;
    std::uint8_t count = 0;
};
BOOST_DESCRIBE_STRUCT(item, (), (name, count))

struct base {
    std::int64_t id = 0;
};
BOOST_DESCRIBE_STRUCT(base, (), (id))

struct order : base {
    double amount = 0;
    bool paid = false;
    std::optional<std::string> note;
    colour paint = colour::red;
    std::vector<item> items;
    std::map<std::string, int> stock;
};
BOOST_DESCRIBE_STRUCT(order, (base), (amount, paid, note, paint, items, stock))

struct nothing {};
BOOST_DESCRIBE_STRUCT(nothing, (), ())

template <class T>
std::string mistake_of(std::string_view text) {
    try {
        (void)from_json<T>(text);
    } catch (const json_mistake& e) { return e.what(); }
    return "none";
}

// One order, with a member or two said otherwise.
std::string order_with(const std::string& members) {
    return R"({"id": 1, "amount": 1, "paid": true, "paint": "red", "items": [], "stock": {})" + members + "}";
}

}  // namespace

TEST_CASE("structs in each other, lists, maps, optionals and enums are read and written") {
    constexpr std::string_view text =
        R"({"id":-7,"amount":19.99,"paid":true,"note":"a \"b\"\né","paint":"green","items":[{"name":"x","count":255},)"
        R"({"name":"","count":0}],"stock":{"a/b":1,"c":-2}})";
    const auto o = from_json<order>(text);
    CHECK(o.id == -7);
    CHECK(o.amount == 19.99);
    CHECK(o.paid);
    CHECK(o.note == "a \"b\"\né");
    CHECK(o.paint == colour::green);
    REQUIRE(o.items.size() == 2);
    CHECK(o.items[0].name == "x");
    CHECK(o.items[0].count == 255);
    CHECK(o.stock.at("a/b") == 1);
    CHECK(to_json(o) == text);
    CHECK(to_json(order{}) == R"({"id":0,"amount":0,"paid":false,"note":null,"paint":"red","items":[],"stock":{}})");
    CHECK(to_json(nothing{}) == "{}");
}

TEST_CASE("an optional may be missing or null; what a struct does not have is passed over; of a key twice the last one counts") {
    CHECK_FALSE(from_json<order>(order_with("")).note);
    CHECK_FALSE(from_json<order>(order_with(R"(, "note": null)")).note);
    CHECK(from_json<order>(order_with(R"(, "note": "n", "more": [1, {"x": 2}])")).note == "n");
    CHECK(from_json<order>(order_with(R"(, "id": 2)")).id == 2);
}

TEST_CASE("what is missing or of another type is told with its place") {
    CHECK(mistake_of<order>("{}") == "\"/id\" is missing");
    CHECK(mistake_of<order>("[]") == "the payload is an array, not an object");
    CHECK(mistake_of<nothing>("[]") == "the payload is an array, not an object");
    CHECK(mistake_of<order>(order_with(R"(, "paid": 1)")) == "\"/paid\" is a number, not a boolean");
    CHECK(mistake_of<order>(order_with(R"(, "paid": null)")) == "\"/paid\" is null, not a boolean");
    CHECK(mistake_of<order>(order_with(R"(, "amount": "1")")) == "\"/amount\" is a string, not a number");
    CHECK(mistake_of<order>(order_with(R"(, "id": true)")) == "\"/id\" is a boolean, not an integer");
    CHECK(mistake_of<order>(order_with(R"(, "note": 5)")) == "\"/note\" is a number, not a string");
    CHECK(mistake_of<order>(order_with(R"(, "items": {})")) == "\"/items\" is an object, not an array");
    CHECK(mistake_of<order>(order_with(R"(, "stock": [])")) == "\"/stock\" is an array, not an object");
    CHECK(mistake_of<order>(order_with(R"(, "paint": "blue")")) == "\"/paint\" is \"blue\", which is not one of red, green");
    CHECK(mistake_of<order>(order_with(R"(, "items": [{"name": "a", "count": 1}, {"name": "b"}])")) == "\"/items/1/count\" is missing");
    CHECK(mistake_of<order>(order_with(R"(, "items": [{"name": "a", "count": 1}, 3])")) == "\"/items/1\" is a number, not an object");
    CHECK(mistake_of<order>(order_with(R"(, "stock": {"a/b~": "x"})")) == "\"/stock/a~1b~0\" is a string, not an integer");
}

TEST_CASE("a number that does not fit its member is told, and none is rounded") {
    CHECK(mistake_of<item>(R"({"name": "", "count": 256})") == "\"/count\" is 256, which is outside the range 0 to 255");
    CHECK(mistake_of<item>(R"({"name": "", "count": -1})") == "\"/count\" is -1, which is outside the range 0 to 255");
    CHECK(mistake_of<item>(R"({"name": "", "count": 1.5})") == "\"/count\" is 1.5, not an integer");
    CHECK(mistake_of<std::vector<std::int8_t>>("[-128, 127, 128]") == "\"/2\" is 128, which is outside the range -128 to 127");
    CHECK(mistake_of<std::int64_t>("9223372036854775808") ==
          "the payload is 9223372036854775808, which is outside the range -9223372036854775808 to 9223372036854775807");
    CHECK(from_json<std::int64_t>("-9223372036854775808") == INT64_MIN);
    CHECK(from_json<std::uint64_t>("18446744073709551615") == UINT64_MAX);
    CHECK(mistake_of<std::uint64_t>("18446744073709551616").find("is outside the range") != std::string::npos);
    CHECK(mistake_of<double>("1e999") == "the payload is 1e999, which is out of range");
    CHECK(mistake_of<float>("1e39") == "the payload is 1e39, which is out of range");
    CHECK(from_json<double>("1e-999") == 0);
    CHECK(from_json<double>("0.1") == 0.1);
    CHECK(to_json(std::vector<double>{0.1, 1e300, -2}) == "[0.1,1e+300,-2]");
    CHECK(to_json(std::vector<std::uint64_t>{UINT64_MAX}) == "[18446744073709551615]");
}

TEST_CASE("what is no JSON is told as that") {
    CHECK(mistake_of<order>("").starts_with("the payload is not valid JSON: "));
    CHECK(mistake_of<order>("{\"id\": 1").starts_with("the payload is not valid JSON: "));
    CHECK(mistake_of<order>("\xff").starts_with("the payload is not valid JSON: "));
}

TEST_CASE("other containers and values without a name") {
    CHECK(from_json<std::list<bool>>("[true,false]") == std::list<bool>{true, false});
    CHECK(from_json<std::vector<bool>>(" [true,false] ") == std::vector<bool>{true, false});
    CHECK(to_json(std::vector<bool>{true, false}) == "[true,false]");
    CHECK(from_json<std::vector<std::optional<int>>>("[1,null]") == std::vector<std::optional<int>>{1, std::nullopt});
    CHECK_THROWS_AS((void)to_json(static_cast<colour>(7)), json_mistake);
}
