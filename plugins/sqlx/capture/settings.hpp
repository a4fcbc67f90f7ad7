// The options of the postgres_cdc endpoint.
#pragma once

#include "drivers/drivers.hpp"
#include "events/options.hpp"
#include "options/choices.hpp"
#include "snapshot/options.hpp"

namespace mqb::sqlx {

enum class unchanged_value_policy : std::uint8_t { fetch, omit };
enum class lost_slot_action : std::uint8_t { fail, recreate, repair };

struct capture_config : server_settings, events::format_settings, snapshots::mirror_settings {
    std::string publication, slot_name;
    snapshot_timing initial_snapshot = snapshot_timing::beside_changes;
    unchanged_value_policy unchanged_values = unchanged_value_policy::fetch;
    lost_slot_action on_gap = lost_slot_action::fail;
    capture_mode start = capture_mode::capture_all;
    std::optional<capture_mode> consume;
    bool create_slot = true, resume = true, create_publication = false, failover_slot = true, logical_messages = false;
    bool snapshot_at_start = false;
    bool publish_keyless_tables = false;
    std::vector<std::string> tables;
    std::optional<std::string> cursor_id;
    std::optional<schema_change_action> on_schema_change;
    std::optional<sdk::json_value> checkpoint_store;
    int status_interval_ms = 10'000;
    bool has_table_option = false;  // it stands for a sqlx input, whose `table` is in `tables`

    static constexpr auto options() {
        using sdk::option;
        using self = capture_config;
        return sdk::options(
                   option("url", &self::url)
                       .required()
                       .not_empty()
                       .comma_list()
                       .uri_driver()
                       .address("server")
                       .doc("The database to capture, as a `postgres://` URL."),
                   option("publication", &self::publication)
                       .required()
                       .not_empty()
                       .doc("The PostgreSQL publication that selects the tables to capture."),
                   option("start", &self::start)
                       .by_default("earliest")
                       .value("earliest", capture_mode::capture_all)
                       .value("latest", capture_mode::capture_new)
                       .warns(R"([{"stamps":true,"needs":true,"text":"start: latest, a permanent slot and no snapshots"}])")
                       .doc("Where the first run starts. `earliest` reads the existing rows and the changes. `latest` reads only the "
                            "changes after the first start."),
                   option("consume", &self::consume)
                       .value("snapshot", capture_mode::snapshot)
                       .doc("With `snapshot`, the input reads only the existing rows, without a slot, and ends."),
                   option("initial_snapshot", &self::initial_snapshot)
                       .by_default("beside_changes")
                       .value("before_changes", snapshot_timing::before_changes)
                       .value("beside_changes", snapshot_timing::beside_changes)
                       .warns(R"([{"with":{"start":"latest"},"text":"has no effect without start: earliest"}])")
                       .doc("When the existing rows are first read. `before_changes` reads them in one transaction while the changes wait. "
                            "`beside_changes` reads them in short transactions while changes are delivered. An interrupted snapshot always "
                            "resumes beside the changes."),
                   option("snapshot_at_start", &self::snapshot_at_start)
                       .by_default(false)
                       .warns(R"([{"with":{"consume":"snapshot"},"text":"has no effect with consume: snapshot"}])")
                       .doc("Reads all rows again each time the route starts. Changes are delivered meanwhile."),
                   option("group", &self::slot_name)
                       .alias("slot_name")
                       .by_default("mq_bridge_slot")
                       .doc("The replication slot that keeps the position."),
                   option("create_slot", &self::create_slot).by_default(true).doc("Creates the replication slot if it does not exist."),
                   option("resume", &self::resume)
                       .by_default(true)
                       .warns(R"([{"is":"false","loss":true,"text":"changes made while the route is not connected are not captured"}])")
                       .doc("Whether the input continues at its position after a restart. With `false`, it uses a temporary slot, which "
                            "the server drops when the connection ends."),
                   option("failover_slot", &self::failover_slot)
                       .by_default(true)
                       .doc("On PostgreSQL 17 and later, creates the slot so that standbys can synchronize it."),
                   option("on_gap", &self::on_gap)
                       .by_default("fail")
                       .value("fail", lost_slot_action::fail)
                       .value("recreate", lost_slot_action::recreate)
                       .value("repair", lost_slot_action::repair)
                       .doc("What happens if the route's replication slot was dropped or invalidated, or the server was replaced. "
                            "`recreate` continues with a new slot, without the changes in between. `repair` does so only with the option "
                            "`repair`, and only in the same database."),
                   option("create_publication", &self::create_publication)
                       .by_default(false)
                       .doc("Creates the publication if it does not exist."),
                   option("tables", &self::tables)
                       .by_default_json("[]")
                       .doc("The tables to capture; `[]` selects all. The input creates their publication if it is missing."),
                   option("publish_keyless_tables", &self::publish_keyless_tables)
                       .by_default(false)
                       .doc("Lets the input publish a table without a primary key or replica identity. The server then refuses every "
                            "update and delete in that table, even while the route is stopped."),
                   option("cursor_id", &self::cursor_id)
                       .not_empty()
                       .doc("The name under which the input saves its state in `checkpoint_store`. The default is the slot's name."),
                   option("checkpoint_store", &self::checkpoint_store)
                       .schema(R"("type":["string","object"],"x-mqb-checkpoint-store":["file"])")
                       .not_empty()
                       .doc("The file or store that records which slot and tables the route has read, and how far. The default is in the "
                            "state directory."),
                   portable_values_option(),
                   option("status_interval", &self::status_interval_ms)
                       .duration()
                       .by_default(10'000)
                       .at_least(1)
                       .doc("How often an idle input reports its position to the server. The interval is at most a third of the server's "
                            "`wal_sender_timeout`."),
                   option("logical_messages", &self::logical_messages)
                       .by_default(false)
                       .doc("Also delivers the messages of `pg_logical_emit_message`. It needs PostgreSQL 14."),
                   option("unchanged_values", &self::unchanged_values)
                       .by_default("fetch")
                       .value("fetch", unchanged_value_policy::fetch)
                       .value("omit", unchanged_value_policy::omit)
                       .doc("What happens to a large value that an update did not change, which the server does not send. `fetch` reads "
                            "its current value from the table."),
                   option("on_schema_change", &self::on_schema_change)
                       .value("snapshot", schema_change_action::snapshot)
                       .value("warn", schema_change_action::warn)
                       .value("fail", schema_change_action::fail)
                       .doc("What happens when `ALTER TABLE` changes existing rows, which the server does not log. `snapshot` reads the "
                            "table again, and is the default with `start: earliest`. Otherwise the default is `warn`.")) +
               postgres_format_options() + mirror_options() + server_options() + source_options();
    }
    // Throws bad_config.
    void check(std::uint32_t side) const;
    // An element of `tables` may hold several names, separated by commas.
    std::vector<std::string> listed_tables() const;
    bool names_tables() const noexcept { return (create_publication || has_table_option) && !tables.empty(); }
    std::string_view slot_option() const noexcept { return has_table_option ? "slot_name" : "group"; }
    capture_mode mode() const noexcept { return consume.value_or(start); }
    schema_change_action schema_change_policy() const noexcept {
        const bool can_reload = mode() == capture_mode::capture_all;
        return on_schema_change.value_or(can_reload ? schema_change_action::snapshot : schema_change_action::warn);
    }
};

}  // namespace mqb::sqlx
