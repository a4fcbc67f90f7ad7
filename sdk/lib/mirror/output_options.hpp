// The options that all mirror outputs share.
#pragma once

#include <mqb/sdk/option.hpp>

namespace mqb::mirror {

enum class partition_policy : std::uint8_t { remove, keep };

// For a bool.
constexpr auto repair_option(auto member) {
    return sdk::option("repair", member)
        .by_default(false)
        .publisher_only()
        .doc(
            "Lets a mirror repair a table that may differ from its source, which can delete rows. A table that refuses a change is set "
            "aside until it is repaired, while the others continue.");
}

// For a bool.
constexpr auto save_rows_option(auto member) {
    return sdk::option("save_rows", member)
        .by_default(true)
        .publisher_only()
        .doc(
            "Makes a mirror copy rows to a table named `mqb_saved_…` before it deletes or overwrites what may be their only copy: in a "
            "first snapshot, at a truncate, in a repair, and after the source was restored.");
}

// For a std::optional<std::vector<std::string>>.
constexpr auto other_writers_option(auto member) {
    return sdk::option("other_writers", member)
        .publisher_only()
        .doc(
            "Set by the host to the tables that other routes write in a mirror's database, each as `ROUTE:TABLE`. A route file may not "
            "contain it.");
}

// For a partition_policy.
constexpr auto on_partition_drop_option(auto member) {
    return sdk::option("on_partition_drop", member)
        .by_default("delete")
        .value("delete", partition_policy::remove)
        .value("keep", partition_policy::keep)
        .publisher_only()
        .doc(
            "What a repair does with the rows of a partition that the source has dropped or detached. With `keep`, no repair "
            "deletes rows of such a table, and only `verify --repair` deletes rows of the others.");
}

// For a bool.
constexpr auto drop_columns_option(auto member) {
    return sdk::option("drop_columns", member)
        .by_default(false)
        .publisher_only()
        .doc("Drops a column of a mirror when its source drops it. Requires `repair`.");
}

// For a bool.
constexpr auto drop_tables_option(auto member) {
    return sdk::option("drop_tables", member)
        .by_default(false)
        .publisher_only()
        .doc("Drops a table of a mirror when its source drops it. Requires `repair`.");
}

// For a std::optional<sdk::json_value>.
constexpr auto output_comparison_option(auto member) {
    return sdk::option("comparison", member)
        .schema(R"("type":"object")")
        .publisher_only()
        .doc("Set by `mqbridge verify`. A route file may not contain it.");
}

}  // namespace mqb::mirror
