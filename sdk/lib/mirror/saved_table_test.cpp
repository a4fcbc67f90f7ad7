#include "mirror/saved_table.hpp"

#include <doctest/doctest.h>

#include <ostream>

using mqb::mirror::is_saved_table_of;
using mqb::mirror::saved_table_name;

TEST_CASE("a saved table is named after its table and its time, and changes with the columns") {
    constexpr std::uint64_t noon_ms = 1'799'064'000'000;
    const std::string name = saved_table_name("orders", noon_ms, "id int");
    CHECK(name.starts_with("mqb_saved_orders_20270104120000_"));
    CHECK(name == saved_table_name("orders", noon_ms, "id int"));
    CHECK(name != saved_table_name("orders", noon_ms, "id bigint"));
    CHECK(name != saved_table_name("orders", noon_ms + 1, "id int"));
}

TEST_CASE("each saved table belongs to one table, and its name suits every database") {
    const std::string long_name(80, 'x');
    const std::string tables[] = {"orders", "orders_2", "Orders", "order-s", "order s", "größe", long_name, long_name + 'y'};
    for (const std::string& table : tables) {
        const std::string name = saved_table_name(table, 0, {});
        CHECK(name.size() <= 63);
        CHECK(name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == std::string::npos);
        for (const std::string& other : tables) CHECK(is_saved_table_of(other, name) == (other == table));
    }
}
