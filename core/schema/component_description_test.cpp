#include "core/schema/component_description.hpp"

#include <doctest/doctest.h>

namespace mqb::core {

TEST_CASE("equal schemas share one description") {
    const std::string schema = R"({"x-mqb-surface": {"summary": "Reads."}})";
    CHECK(&description_of(schema) == &description_of(std::string{schema}));
    CHECK(description_of(schema).summary == "Reads.");
}

TEST_CASE("a description has the traits, the surface and the marked options of its schema") {
    const component_description& description = description_of(R"({
        "properties": {"every": {"x-mqb-clock-driven": true}, "repair": {}},
        "x-mqb-traits": {"forwards": ["path"], "connects": true, "in_comparison": "omit", "splits": {"if": {"each": true}}},
        "x-mqb-surface": {"expiry_keys": ["ttl"], "commits_at_end": {"option": "mode", "values": ["replace"]},
                          "early_lag": [{"if": {"group": [null]}, "set": {"passive": true}}], "rules": [{"position": "file"}]}})");
    CHECK(description.traits.forwards == std::vector<std::string>{"path"});
    CHECK(description.traits.connects);
    CHECK(description.traits.in_comparison == "omit");
    CHECK_FALSE(description.traits.splits);
    REQUIRE(description.written_traits.has_value());
    CHECK(read_traits(description.written_traits.value_or(nullptr), R"({"each": true})").splits);
    CHECK(description.expiry_keys == std::vector<std::string>{"ttl"});
    CHECK(description.commits_at_end.option == "mode");
    REQUIRE(description.early_lag.size() == 1);
    CHECK(description.early_lag[0].changes.contains("passive"));
    CHECK(description.is_clock_driven);
    CHECK(description.answers_tables);
    CHECK(description.locates_its_position);
    CHECK_FALSE(description.has_exclusive_option);
}

TEST_CASE("a missing factory, a text that is not JSON and declarations of the wrong type declare nothing") {
    const std::shared_ptr<endpoint_factory> missing;
    const auto* const mistyped = R"({"properties": 1, "x-mqb-traits": [], "x-mqb-surface": {"expiry_keys": [1], "early_lag": {}}})";
    for (const component_description* description : {&description_of(missing), &description_of("{"), &description_of(mistyped)}) {
        CHECK_FALSE(description->written_traits.has_value());
        CHECK(description->options().empty());
        CHECK(description->expiry_keys.empty());
        CHECK(description->early_lag.empty());
    }
}

}  // namespace mqb::core
