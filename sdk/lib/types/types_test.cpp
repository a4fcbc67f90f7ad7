#include "types/plain_values.hpp"
#include "types/schema_cache.hpp"

#include <doctest/doctest.h>

namespace mqb::types {

namespace {

std::string rewritten(std::string_view notation) { return notation_of(parse_notation(notation, "types")); }

std::string plain_form(std::string_view notation, std::string_view payload) {
    std::string scratch;
    return std::string(schema(notation).plain_payload(payload, scratch));
}

TEST_CASE("a notation is written as it was read") {
    for (const std::string notation : {
             R"x({"id":"uint64 not null","total":"decimal(76,10) as unscaled not null","hash":"binary(16) as hex"})x",
             R"x({"lines":[{"at":"time(ns)"}],"labels":{"*":"string"},"counts":{"*(date as days)":"int8"},"nothing":{}})x",
             R"x({"a":{"\\*":"json"},"b":{"\\*(int8)":"null"},"\\\\c":"unknown"})x",
         })
        CHECK(rewritten(notation) == notation);
    CHECK(rewritten(R"x(["Decimal(9, 2)  NOT NULL"])x") == R"x(["decimal(9,2) not null"])x");
}

TEST_CASE("an error in a notation names its place") {
    CHECK_THROWS_WITH(rewritten(R"({"a":[{"b":"integer"}]})"), doctest::Contains("types.a[].b: unknown type \"integer\""));
    CHECK_THROWS_WITH(rewritten(R"({"a":"date as ms"})"), "types.a: date has no encoding \"ms\"; use days");
    for (const char* notation : {R"x("decimal(2,3)")x", R"x("binary(0)")x", "[]", "7", "{", R"({"a":"date","\\a":"date"})"})
        CHECK_THROWS_AS(rewritten(notation), type_error);
}

TEST_CASE("a type beyond the depth limit becomes json") {
    field deep{.type = {type_kind::date}};
    for (int level = 0; level <= max_depth; ++level) deep = list_of(deep);
    CHECK(rewritten(notation_of(deep)) == std::string(max_depth, '[') + "\"json\"" + std::string(max_depth, ']'));
}

TEST_CASE("each encoding gives the plain form") {
    CHECK(plain_form(R"(["binary as hex"])", R"(["\\x00ff","",null])") == R"(["AP8=","",null])");
    CHECK(plain_form(R"(["binary as latin1"])", R"(["\u0000\u00ff"])") == R"(["AP8="])");
    CHECK(plain_form(R"x(["decimal(9,2) as unscaled"])x", R"(["/w==",{"scale":1,"value":"Dw=="}])") == "[-0.01,1.5]");
    CHECK(plain_form(R"(["json as text"])", R"(["{\"a\":1.0}"])") == R"([{"a":1.0}])");
    CHECK(plain_form(R"(["boolean as number"])", "[0,1,true]") == "[false,true,true]");
    CHECK(plain_form(R"(["date as days"])", R"([-1,2932897,"2026-01-31"])") == R"(["1969-12-31","+10000-01-01","2026-01-31"])");
    CHECK(plain_form(R"(["time as us"])", "[86399999999]") == R"(["23:59:59.999999"])");
    CHECK(plain_form(R"(["timestamp as ns"])", "[-1]") == R"(["1969-12-31T23:59:59.999999999Z"])");
    CHECK(plain_form(R"(["local_timestamp as ms"])", "[1704164645000]") == R"(["2024-01-02T03:04:05"])");
    CHECK(plain_form(R"(["timestamp as utc"])", R"(["2024-01-02 03:04:05","2024-01-02 03:04:05-01"])") ==
          R"(["2024-01-02 03:04:05Z","2024-01-02 03:04:05-01"])");
    CHECK(plain_form(R"x({"m":{"*(date as days)":"boolean as number"}})x", R"({"x":1.50,"m":{"1":0}})") ==
          R"({"x":1.50,"m":{"1970-01-02":false}})");
}

TEST_CASE("an unscaled decimal can have a negative scale, also in Debezium's unsigned form") {
    CHECK(plain_form(R"x("decimal(5,-2) as unscaled")x", R"("DA==")") == "1200");
    CHECK(plain_form(R"x("decimal(5,2046) as unscaled")x", R"("AA==")") == "0");
    CHECK(schema(R"x("decimal(5,2046) as unscaled")x").root().type.name() == "decimal(7,0)");
    CHECK_THROWS_AS(rewritten(R"x("decimal(5,-2)")x"), type_error);
}

TEST_CASE("a value without its encoding is refused") {
    CHECK_THROWS_WITH(plain_form(R"({"a":[{"b":"boolean as number"}]})", R"({"a":[{},{"b":2}]})"),
                      doctest::Contains("\"a[1].b\" has a number that is not of its type \"boolean as number\""));
    CHECK_THROWS_AS(plain_form(R"("decimal as unscaled")", R"("Dw==")"), type_error);
    CHECK_THROWS_AS(plain_form(R"("binary as latin1")", R"("\u0100")"), type_error);
    CHECK_THROWS_AS(plain_form(R"("timestamp as s")", "9223372036854775807"), type_error);
    CHECK_THROWS_AS(plain_form(R"("date as days")", "1.5"), type_error);
}

TEST_CASE("the cache derives a schema once and is bounded") {
    schema_cache<std::size_t> cache;
    std::size_t calls = 0;
    const auto count = [&](std::string_view) { return ++calls; };
    const std::weak_ptr<std::size_t> first = cache.get("a", count);
    CHECK(*cache.get("b", count) == 2);
    CHECK(*cache.get("a", count) == 1);
    for (std::size_t number = 0; number < max_cached_schemas; ++number) cache.get(std::to_string(number), count);
    CHECK(first.expired());
}

}  // namespace

}  // namespace mqb::types
