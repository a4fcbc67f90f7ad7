// The options of the mysql_cdc endpoint.
#pragma once

#include "drivers/drivers.hpp"
#include "events/options.hpp"
#include "options/choices.hpp"
#include "snapshot/options.hpp"

namespace mqb::sqlx::mysql {

enum class lost_history_action : std::uint8_t { fail, start_from_now, repair };

struct capture_settings : server_settings, events::format_settings, snapshots::mirror_settings {
    std::vector<std::string> tables;
    snapshot_timing initial_snapshot = snapshot_timing::beside_changes;
    lost_history_action on_gap = lost_history_action::fail;
    std::optional<std::string> group, start_gtids;
    std::optional<schema_change_action> on_schema_change;
    std::optional<sdk::json_value> checkpoint_store;
    capture_mode start = capture_mode::capture_all;
    std::optional<capture_mode> consume;

    static constexpr auto options() {
        using sdk::option;
        using self = capture_settings;
        constexpr std::string_view needs_log = R"([{"with":{"consume":"snapshot"},"text":"has no effect with consume: snapshot"}])";
        return sdk::options(
                   option("url", &self::url)
                       .required()
                       .not_empty()
                       .comma_list()
                       .uri_driver()
                       .address("server")
                       .doc("A `mysql://` or `mariadb://` URL. The server needs GTIDs, `binlog_format = ROW` and `binlog_row_metadata = "
                            "FULL`."),
                   option("tables", &self::tables)
                       .by_default_json("[]")
                       .doc("The tables to capture, as `NAME`, `DATABASE.NAME` or `DATABASE.*`. The default is all tables of the URL's "
                            "database. `*.*` selects all databases but the server's own."),
                   option("start", &self::start)
                       .by_default("earliest")
                       .value("earliest", capture_mode::capture_all)
                       .value("latest", capture_mode::capture_new)
                       .warns(R"([{"stamps":true,"needs":true,)"
                              R"("text":"a group, a checkpoint_store that all hosts share, start: latest and no )"
                              R"(snapshots"},)"
                              R"({"stamps":true,"depends":true,)"
                              R"("text":"a host with another checkpoint_store or group starts at the end of the log, and misses )"
                              R"(or repeats changes"}])")
                       .doc("Where the first run starts. `earliest` reads the existing rows and the changes. `latest` reads only the "
                            "changes after the first start."),
                   option("consume", &self::consume)
                       .value("snapshot", capture_mode::snapshot)
                       .doc("With `snapshot`, the input reads only the existing rows, without the binary log, and ends."),
                   option("initial_snapshot", &self::initial_snapshot)
                       .by_default("beside_changes")
                       .value("beside_changes", snapshot_timing::beside_changes)
                       .value("before_changes", snapshot_timing::before_changes)
                       .warns(R"([{"with":{"start":"latest"},"text":"has no effect without start: earliest"}])")
                       .doc("Whether changes are delivered while `start: earliest` reads the existing rows, or wait for them."),
                   option("start_gtids", &self::start_gtids)
                       .warns(needs_log)
                       .doc("The GTID set after which the first run starts, without a snapshot, such as `gtids` of Debezium's offset. A "
                            "saved position takes precedence."),
                   option("on_gap", &self::on_gap)
                       .by_default("fail")
                       .value("fail", lost_history_action::fail)
                       .value("start_from_now", lost_history_action::start_from_now)
                       .value("repair", lost_history_action::repair)
                       .warns(needs_log)
                       .doc("What happens if the binary log no longer continues from the saved position. `start_from_now` continues at the "
                            "end of the log, without the changes in between. `repair` does so only with the option `repair`, and only on "
                            "the same server."),
                   option("on_schema_change", &self::on_schema_change)
                       .value("snapshot", schema_change_action::snapshot)
                       .value("warn", schema_change_action::warn)
                       .value("fail", schema_change_action::fail)
                       .warns(needs_log)
                       .doc("What happens if a statement such as `ALTER TABLE` changes rows without logging them. `snapshot` reads the "
                            "table again, and is the default with `start: earliest`. Otherwise the default is `warn`."),
                   option("group", &self::group)
                       .not_empty()
                       .warns(needs_log)
                       .doc("The name under which the input saves its state in `checkpoint_store`. The default is the route's name. With "
                            "`exactly_once`, you must set it, so that renaming the route skips no change."),
                   option("checkpoint_store", &self::checkpoint_store)
                       .schema(R"("type":["string","object"],"x-mqb-checkpoint-store":["file"])")
                       .not_empty()
                       .warns(
                           R"([{"with":{"consume":"snapshot"},"text":"has no effect with consume: snapshot"},)"
                           R"({"unset":true,"warn":true,"local_state":"state_directory","text":"the position is saved in the state directory"},)"
                           R"({"matches":"[/.]*","local_state":"file","text":"the position is saved in a file"},)"
                           R"({"prefix":"file:","local_state":"file","text":"the position is saved in a file"}])")
                       .doc("The file or store that holds the position and the progress of snapshots. The default is in the state "
                            "directory.")) +
               mysql_format_options() + mirror_options() + server_options() + source_options();
    }

    // Throws bad_config.
    void check(std::uint32_t side) const;
    // An element of `tables` may hold several names, separated by commas.
    std::vector<std::string> listed_tables() const;
    capture_mode mode() const noexcept { return consume.value_or(start); }
    schema_change_action schema_change_policy() const noexcept {
        const bool can_reload = mode() == capture_mode::capture_all;
        return on_schema_change.value_or(can_reload ? schema_change_action::snapshot : schema_change_action::warn);
    }
};

}  // namespace mqb::sqlx::mysql
