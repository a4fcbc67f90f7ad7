// The options by which a capture keeps a mirror equal to its source.
#pragma once

#include "events/options.hpp"

namespace mqb::sqlx::snapshots {

// A base of each capture's configuration.
struct mirror_settings {
    bool repair = false;
    std::vector<std::string> exclude_tables;
    std::optional<std::int64_t> verify_interval_ms;
    std::optional<std::int64_t> verify_rows_per_second;
    std::optional<sdk::json_value> comparison;

    static constexpr auto mirror_options() {
        using sdk::option;
        using self = mirror_settings;
        return sdk::options(
            option("repair", &self::repair)
                .by_default(false)
                .doc("Sends marker messages with which a mirror output follows migrations and repairs its tables. It is turned on by an "
                     "output with `repair`."),
            option("exclude_tables", &self::exclude_tables)
                .by_default_json("[]")
                .doc("Tables to leave out, as `NAME` or `SCHEMA.NAME` with `*` and `?`. With `repair`, the work tables of gh-ost, "
                     "pt-online-schema-change and pg_repack are left out too."),
            option("verify_interval", &self::verify_interval_ms)
                .duration()
                .at_least(1000)
                .doc("The interval after which the input sends all rows again, so that the mirror output can compare them with its own. "
                     "With `repair`, differences are corrected."),
            option("verify_rows_per_second", &self::verify_rows_per_second)
                .at_least(1)
                .warns(R"([{"without":["verify_interval"],"text":"has no effect without verify_interval"}])")
                .doc("The maximum number of rows per second that a scheduled comparison reads."),
            option("comparison", &self::comparison)
                .schema(R"("type":"object")")
                .doc("Set by `mqbridge verify`. A route file cannot contain it."));
    }

    // Throws bad_config.
    void check_mirror_options(capture_mode mode, const events::format_settings& format,
                              std::optional<schema_change_action> on_schema_change) const;
    // By `exclude_tables` alone.
    bool excludes(std::string_view schema, std::string_view table) const;
};

}  // namespace mqb::sqlx::snapshots
