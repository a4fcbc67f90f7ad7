#include "key_pattern.hpp"

#include <doctest/doctest.h>

using mqb::object_store::hidden_names;
using mqb::object_store::key_pattern;

TEST_CASE("a wildcard stays within one part of a key") {
    CHECK(key_pattern("day=*/part-?.[cj]*").matches("day=1/part-0.csv"));
    CHECK_FALSE(key_pattern("*.csv").matches("a/b.csv"));
    CHECK_FALSE(key_pattern("a?b").matches("a/b"));
    CHECK(key_pattern("report[1].csv").matches("report[1].csv"));
}

TEST_CASE("two stars and a final slash match any depth") {
    CHECK(key_pattern("**/*.csv").matches("b.csv"));
    CHECK(key_pattern("a/**/z/*.csv").matches("a/z/x/z/b.csv"));
    CHECK(key_pattern("day=*/").matches("day=1/hour=2/b"));
    CHECK_FALSE(key_pattern("day=*/").matches("day=1"));
    CHECK(key_pattern("*/*").max_parts() == 2);
    CHECK(key_pattern("*/").max_parts() == SIZE_MAX);
}

TEST_CASE("a hidden name matches only a part that begins like it") {
    constexpr hidden_names rule = hidden_names::need_literal_start;
    CHECK_FALSE(key_pattern("**").matches("a/_temporary/b", rule));
    CHECK_FALSE(key_pattern("*").matches(".b.crc", rule));
    CHECK(key_pattern("*/_log/*").matches("a/_log/b", rule));
    CHECK(key_pattern("**").matches("_day=1/b", rule));
}
