// The options that decide which messages a capture delivers for a change.
#pragma once

#include "options/filter_warning.hpp"

#include <mqb/sdk/option.hpp>

namespace mqb::sqlx::events {

// A base of each capture's configuration.
struct format_settings {
    std::string format = "row", id_hash = "fnv1a", timestamps = "text";
    std::string decimal_handling = "precise", time_precision = "adaptive", binary_handling = "bytes";
    std::string interval_handling = "numeric", bigint_unsigned_handling = "long";
    std::optional<std::string> topic_prefix, deletes, truncates;
    bool split_key_change = false, old_row = false, transaction_id = false, column_types = false, connect_schema = false;

    static constexpr std::string_view needs_debezium = R"([{"without":["format"],"text":"has no effect without format: debezium"},)"
                                                       R"({"with":{"format":"row"},"text":"has no effect without format: debezium"}])";
    static constexpr std::string_view needs_rows = R"([{"with":{"format":"debezium"},"text":"has no effect with format: debezium"}])";

    static constexpr auto message_options() {
        using sdk::option;
        using self = format_settings;
        return sdk::options(
            option("format", &self::format)
                .by_default("row")
                .value("row")
                .value("debezium")
                .warns(capture_filter_warning)
                .doc("The payload: the row as a JSON object, or Debezium's change event."),
            option("topic_prefix", &self::topic_prefix)
                .not_empty()
                .doc("The first part of the metadata `cdc.topic`, as Debezium's `topic.prefix`. The default is the database's name."),
            option("deletes", &self::deletes)
                .value("event")
                .value("tombstone")
                .value("both")
                .doc("Whether a delete becomes a message with a payload, a tombstone or both. The default is `event`, or `both` with "
                     "`format: debezium`."),
            option("truncates", &self::truncates)
                .value("event")
                .value("skip")
                .doc("Whether a truncate becomes a message. By default it does, but `format: debezium` skips it with a warning."),
            option("column_types", &self::column_types)
                .by_default(false)
                .doc("Adds the table's definition as the metadata `cdc.columns`, from which an output can create the table."),
            option("id_hash", &self::id_hash).by_default("fnv1a").value("fnv1a").value("sha256").doc("The hash that makes message ids."));
    }
    static constexpr auto row_options() {
        using sdk::option;
        using self = format_settings;
        return sdk::options(
            option("split_key_change", &self::split_key_change)
                .by_default(false)
                .warns(needs_rows)
                .doc("Delivers an update of the key as a delete of the old key followed by the update."),
            option("old_row", &self::old_row)
                .by_default(false)
                .warns(needs_rows)
                .doc("Adds the row before an update or delete to the metadata. PostgreSQL needs `REPLICA IDENTITY FULL` for it."),
            option("transaction_id", &self::transaction_id)
                .by_default(false)
                .warns(needs_rows)
                .doc("Adds the id of each change's transaction to the metadata."),
            option("timestamps", &self::timestamps)
                .by_default("text")
                .value("text")
                .value("rfc3339")
                .warns(needs_rows)
                .doc("The format of timestamps: the database's text or RFC 3339, both in UTC."));
    }
    static constexpr auto debezium_options() {
        using sdk::option;
        using self = format_settings;
        return sdk::options(option("connect_schema", &self::connect_schema)
                                .by_default(false)
                                .warns(needs_debezium)
                                .doc("Writes Debezium's keys and events with Kafka Connect's `schema`, which JDBC sinks need."),
                            option("decimal_handling", &self::decimal_handling)
                                .by_default("precise")
                                .value("precise")
                                .value("string")
                                .value("double")
                                .warns(needs_debezium)
                                .doc("The encoding of decimal numbers, as Debezium's `decimal.handling.mode`."),
                            option("time_precision", &self::time_precision)
                                .by_default("adaptive")
                                .value("adaptive")
                                .value("adaptive_time_microseconds")
                                .value("connect")
                                .warns(needs_debezium)
                                .doc("The encoding of dates and times, as Debezium's `time.precision.mode`. `connect` drops microseconds."),
                            option("binary_handling", &self::binary_handling)
                                .by_default("bytes")
                                .value("bytes")
                                .value("base64")
                                .value("hex")
                                .warns(needs_debezium)
                                .doc("The encoding of binary data, as Debezium's `binary.handling.mode`."));
    }
    static constexpr auto postgres_format_options() {
        return message_options() + row_options() + debezium_options() +
               sdk::options(sdk::option("interval_handling", &format_settings::interval_handling)
                                .by_default("numeric")
                                .value("numeric")
                                .value("string")
                                .warns(needs_debezium)
                                .doc("The encoding of intervals, as Debezium's `interval.handling.mode`. Only `string` keeps months and "
                                     "days apart."));
    }
    static constexpr auto mysql_format_options() {
        return message_options() + row_options() + debezium_options() +
               sdk::options(sdk::option("bigint_unsigned_handling", &format_settings::bigint_unsigned_handling)
                                .by_default("long")
                                .value("long")
                                .value("precise")
                                .warns(needs_debezium)
                                .doc("The encoding of `BIGINT UNSIGNED`, as Debezium's `bigint.unsigned.handling.mode`."));
    }

    bool is_debezium() const noexcept { return format == "debezium"; }
    bool has_delete_events() const noexcept { return deletes != "tombstone"; }
    bool has_tombstones() const noexcept { return deletes ? deletes != "event" : is_debezium(); }
    bool has_truncate_events() const noexcept { return truncates ? truncates == "event" : !is_debezium(); }
    // Whether a column_definition needs more than its name.
    bool needs_column_types() const noexcept { return column_types || is_debezium(); }
    // Differs between settings that turn a transaction into different numbers of messages. Checkpoints store it.
    std::string message_count_signature() const;
};

}  // namespace mqb::sqlx::events
