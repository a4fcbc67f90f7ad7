// The options of the postgres_cdc endpoint.
#pragma once

#include "config.hpp"

namespace mqb::sqlx {

struct capture_config : server_settings {
    std::string publication, slot_name, id_hash = "fnv1a", timestamps = "text", unchanged_values = "fetch", on_slot_lost = "fail";
    capture_mode consume = capture_mode::capture_new;
    bool create_slot = true, temporary_slot = false, create_publication = false, split_key_change = false;
    std::vector<std::string> publication_tables;
    std::optional<std::string> cursor_id;
    std::optional<sdk::json_value> checkpoint_store;
    int status_interval_ms = 10'000;
    bool has_table_option = false;  // it stands for a sqlx input, whose `table` is in `publication_tables`

    static constexpr auto options() {
        using sdk::option;
        using self = capture_config;
        return sdk::options(
                   option("url", &self::url).required().not_empty().uri_driver().address("server").doc("A PostgreSQL connection URL."),
                   option("publication", &self::publication).required().not_empty().doc("The publication that selects the tables."),
                   option("consume", &self::consume)
                       .by_default("capture_new")
                       .value("capture_new", capture_mode::capture_new)
                       .value("capture_all", capture_mode::capture_all)
                       .value("snapshot", capture_mode::snapshot)
                       .doc("`capture_new` reads the changes since the slot was created. `capture_all` first reads the existing rows. "
                            "`snapshot` reads only those, without a slot, and ends."),
                   option("slot_name", &self::slot_name).by_default("mq_bridge_slot").doc("The replication slot that keeps the position."),
                   option("create_slot", &self::create_slot).by_default(true).doc("Creates the slot if it does not exist."),
                   option("temporary_slot", &self::temporary_slot)
                       .by_default(false)
                       .warns(R"([{"is":"true","loss":true,"text":"changes made while the route is not connected are not captured"}])")
                       .doc("Uses a slot that the server drops when the connection ends."),
                   option("on_slot_lost", &self::on_slot_lost)
                       .by_default("fail")
                       .value("fail")
                       .value("recreate")
                       .doc("What happens if a slot that the route has used was dropped or invalidated, or the server was replaced. "
                            "`recreate` accepts the gap."),
                   option("create_publication", &self::create_publication)
                       .by_default(false)
                       .doc("Creates the publication if it does not exist."),
                   option("publication_tables", &self::publication_tables)
                       .by_default_json("[]")
                       .warns(R"([{"without":["create_publication"],"text":"has no effect without create_publication"}])")
                       .doc("With `create_publication`, the tables to capture. Other tables of an existing publication are skipped. The "
                            "default is all tables."),
                   option("cursor_id", &self::cursor_id)
                       .not_empty()
                       .doc("The name of the entries in `checkpoint_store`. The default is `slot_name`."),
                   option("checkpoint_store", &self::checkpoint_store)
                       .schema(R"("type":["string","object"],"x-mqb-checkpoint-store":["file"])")
                       .not_empty()
                       .doc("The file or store that records which slot and tables the route has read, and how far. The default is in the "
                            "state directory."),
                   option("status_interval_ms", &self::status_interval_ms)
                       .by_default(10'000)
                       .at_least(1)
                       .doc("How often an idle input reports its position. It must be shorter than the server's `wal_sender_timeout`."),
                   option("id_hash", &self::id_hash)
                       .by_default("fnv1a")
                       .value("fnv1a")
                       .value("sha256")
                       .doc("The hash that makes message ids."),
                   option("split_key_change", &self::split_key_change)
                       .by_default(false)
                       .doc("Delivers an update of the key as a delete of the old key followed by the update."),
                   option("unchanged_values", &self::unchanged_values)
                       .by_default("fetch")
                       .value("fetch")
                       .value("omit")
                       .doc("What happens to a large value that an update did not change, which the server does not send. `fetch` reads "
                            "its current value from the table."),
                   option("timestamps", &self::timestamps)
                       .by_default("text")
                       .value("text")
                       .value("rfc3339")
                       .doc("The format of timestamps: the database's text or RFC 3339, both in UTC.")) +
               server_options() + source_options();
    }
    // Throws bad_config.
    void check(std::uint32_t side) const;
    // An element of `publication_tables` may hold several names, separated by commas.
    std::vector<std::string> listed_tables() const;
};

}  // namespace mqb::sqlx
