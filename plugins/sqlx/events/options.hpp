// The options that decide which messages a capture delivers for a change.
#pragma once

#include "changes/change.hpp"
#include "options/choices.hpp"

#include <mqb/sdk/option.hpp>

namespace mqb::sqlx::events {

enum class hash_algorithm : std::uint8_t { fnv1a, sha256 };
enum class delete_form : std::uint8_t { event, tombstone, both };
enum class truncate_form : std::uint8_t { event, skip };
enum class decimal_mode : std::uint8_t { precise, string, real };
enum class time_mode : std::uint8_t { adaptive, adaptive_time_microseconds, connect };
enum class binary_mode : std::uint8_t { bytes, base64, hex };
enum class interval_mode : std::uint8_t { numeric, string };
enum class unsigned_bigint_mode : std::uint8_t { int64, precise };

// A base of each capture's configuration.
struct format_settings {
    changes::format format = changes::format::row;
    hash_algorithm id_hash = hash_algorithm::fnv1a;
    timestamp_format timestamps = timestamp_format::text;
    decimal_mode decimal_handling = decimal_mode::precise;
    time_mode time_precision = time_mode::adaptive;
    binary_mode binary_handling = binary_mode::bytes;
    interval_mode interval_handling = interval_mode::numeric;
    unsigned_bigint_mode bigint_unsigned_handling = unsigned_bigint_mode::int64;
    std::optional<std::string> topic_prefix;
    std::optional<delete_form> deletes;
    std::optional<truncate_form> truncates;
    bool split_key_change = false, old_row = false, transaction_id = false, column_types = false, connect_schema = false;
    bool source_types = false, encoding_warnings = false;

    static constexpr std::string_view needs_debezium = R"([{"without":["format"],"text":"has no effect without format: debezium"},)"
                                                       R"({"with":{"format":"row"},"text":"has no effect without format: debezium"}])";
    static constexpr std::string_view needs_rows = R"([{"with":{"format":"debezium"},"text":"has no effect with format: debezium"}])";

    static constexpr auto message_options() {
        using sdk::option;
        using self = format_settings;
        return sdk::options(
            option("format", &self::format)
                .by_default("row")
                .value("row", changes::format::row)
                .value("debezium", changes::format::debezium)
                .doc("The payload: the row as a JSON object, or Debezium's change event. A row has the metadata `cdc.table`, and "
                     "`postgres.operation` or `mysql.operation`: `insert`, `update` or `delete`."),
            option("topic_prefix", &self::topic_prefix)
                .not_empty()
                .doc("The first part of the metadata `cdc.topic`, as Debezium's `topic.prefix`. The default is the database's name."),
            option("deletes", &self::deletes)
                .value("event", delete_form::event)
                .value("tombstone", delete_form::tombstone)
                .value("both", delete_form::both)
                .doc("Whether a delete becomes a message with a payload, a tombstone or both. The default is `event`, or `both` with "
                     "`format: debezium`."),
            option("truncates", &self::truncates)
                .value("event", truncate_form::event)
                .value("skip", truncate_form::skip)
                .doc("Whether a truncate becomes a message. By default it does, but `format: debezium` skips it with a warning."),
            option("column_types", &self::column_types)
                .by_default(false)
                .doc("Adds the table's definition as the metadata `cdc.columns`, from which an output can create the table."),
            option("source_types", &self::source_types)
                .by_default(false)
                .doc("Adds the types of the columns as the metadata `mqb.types`, for outputs that store types."),
            option("encoding_warnings", &self::encoding_warnings)
                .by_default(false)
                .doc("Set by the host if the output may misread Debezium's intervals and bits. The input then warns of such columns. A "
                     "route file may not contain it."),
            option("id_hash", &self::id_hash)
                .by_default("fnv1a")
                .value("fnv1a", hash_algorithm::fnv1a)
                .value("sha256", hash_algorithm::sha256)
                .doc("The hash function with which message ids are computed."));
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
                .by_default("rfc3339")
                .value("text", timestamp_format::text)
                .value("rfc3339", timestamp_format::rfc3339)
                .warns(needs_rows)
                .doc("The format of timestamps: the database's text or RFC 3339. One with a time zone is in UTC, and one without gets no "
                     "offset."));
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
                                .value("precise", decimal_mode::precise)
                                .value("string", decimal_mode::string)
                                .value("double", decimal_mode::real)
                                .warns(needs_debezium)
                                .doc("The encoding of decimal numbers, as Debezium's `decimal.handling.mode`."),
                            option("time_precision", &self::time_precision)
                                .by_default("adaptive")
                                .value("adaptive", time_mode::adaptive)
                                .value("adaptive_time_microseconds", time_mode::adaptive_time_microseconds)
                                .value("connect", time_mode::connect)
                                .warns(needs_debezium)
                                .doc("The encoding of dates and times, as Debezium's `time.precision.mode`. `connect` drops microseconds."),
                            option("binary_handling", &self::binary_handling)
                                .by_default("bytes")
                                .value("bytes", binary_mode::bytes)
                                .value("base64", binary_mode::base64)
                                .value("hex", binary_mode::hex)
                                .warns(needs_debezium)
                                .doc("The encoding of binary data, as Debezium's `binary.handling.mode`."));
    }
    static constexpr auto postgres_format_options() {
        return message_options() + row_options() + debezium_options() +
               sdk::options(sdk::option("interval_handling", &format_settings::interval_handling)
                                .by_default("numeric")
                                .value("numeric", interval_mode::numeric)
                                .value("string", interval_mode::string)
                                .warns(needs_debezium)
                                .doc("The encoding of intervals, as Debezium's `interval.handling.mode`. Only `string` keeps months and "
                                     "days apart."));
    }
    static constexpr auto mysql_format_options() {
        return message_options() + row_options() + debezium_options() +
               sdk::options(sdk::option("bigint_unsigned_handling", &format_settings::bigint_unsigned_handling)
                                .by_default("long")
                                .value("long", unsigned_bigint_mode::int64)
                                .value("precise", unsigned_bigint_mode::precise)
                                .warns(needs_debezium)
                                .doc("The encoding of `BIGINT UNSIGNED`, as Debezium's `bigint.unsigned.handling.mode`."));
    }

    bool is_debezium() const noexcept { return format == changes::format::debezium; }
    bool has_rfc3339_timestamps() const noexcept { return timestamps == timestamp_format::rfc3339 && !is_debezium(); }
    bool has_delete_events() const noexcept { return deletes != delete_form::tombstone; }
    bool has_tombstones() const noexcept { return deletes ? deletes != delete_form::event : is_debezium(); }
    bool has_truncate_events() const noexcept { return truncates ? truncates == truncate_form::event : !is_debezium(); }
    // Whether readers parse values by the server's own types.
    bool needs_column_types() const noexcept { return column_types || is_debezium(); }
    // Differs between settings that turn a transaction into different numbers of messages. Checkpoints store it.
    std::string message_count_signature() const;
};

}  // namespace mqb::sqlx::events
