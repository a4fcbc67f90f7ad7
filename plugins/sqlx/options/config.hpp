// The options of the sqlx endpoint.
#pragma once

#include "changes/change.hpp"
#include "changes/options.hpp"
#include "choices.hpp"
#include "drivers/server_settings.hpp"
#include "mirror/output_options.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/pending_first.hpp>
#include <mqb/sdk/context.hpp>
#include <mqb/sdk/position_options.hpp>

namespace mqb::sqlx {

class query_template;

enum class connect_envelope : std::uint8_t { with_schema, without_schema };
enum class jdbc_numeric_mapping : std::uint8_t { none, precision_only, best_fit };
enum class key_source : std::uint8_t { message_key, kafka_position, none };
enum class load_policy : std::uint8_t { append, atomic_append, replace };
enum class rounding_policy : std::uint8_t { warn, reject };
enum class invalid_value_policy : std::uint8_t { reject, replace };
enum class removed_field_policy : std::uint8_t { clear, keep };
// By default, the deletes of an SQL capture are applied, and tombstones are not.
enum class delete_policy : std::uint8_t { by_default, apply, ignore };
enum class truncate_policy : std::uint8_t { reject, apply, ignore };

// The options that decide what an output does with a message, with the defaults that other options imply.
struct write_policy {
    delete_policy deletes = delete_policy::by_default;
    truncate_policy truncates = truncate_policy::reject;
    std::optional<removed_field_policy> removed_fields;  // empty if another program may fill some of the table's columns
    bool rejects_unknown_fields = false;
    bool creates_tables = false, adds_columns = false, widens_columns = false;
};

struct config : server_settings {
    static constexpr int default_stall_timeout_ms = 10'000;

    sdk::name_field table;
    std::uint32_t max_destinations, max_columns;
    sdk::json_value insert_query, lookup_query;
    std::optional<std::string> select_query, cursor_column, group, columns, extra_column, publication;
    std::optional<sdk::json_value> checkpoint_store, key;
    std::optional<std::string> version_column, date_order;
    std::optional<rounding_policy> on_rounding;
    std::optional<removed_field_policy> on_removed_field;
    std::optional<changes::guess_policy> on_unknown_encoding;
    bool flattened = false, refuse_skips = false;
    sdk::json_value on_unknown_field, on_delete, on_truncate;  // policy() interprets them
    std::optional<std::vector<std::string>> schemas;
    std::optional<std::string> slot_name;
    std::optional<bool> resume;
    timestamp_format timestamps;
    changes::format format;
    invalid_value_policy on_invalid_value;
    bool delete_after_read, create, bulk_copy, create_publication, single_writer, pending_first, read_once, mirror;
    bool trust_topic_order, quote_table, keep_order, stop_at_refusal, lowercase_columns, source_types;
    bool repair = false, drop_columns = false, drop_tables = false, save_rows = true;
    std::optional<std::vector<std::string>> other_writers;
    mqb::mirror::partition_policy on_partition_drop = mqb::mirror::partition_policy::remove;
    std::optional<sdk::json_value> comparison;
    std::optional<std::string> exactly_once_scope;
    std::optional<std::string> accept_loss_until;
    std::optional<std::string> read_again_until;
    sdk::new_reader_policy on_new_reader = sdk::new_reader_policy::stop;
    std::optional<connect_envelope> connect_record;
    std::optional<key_source> key_from;
    jdbc_numeric_mapping numeric_mapping;
    std::vector<std::string> fields;
    std::optional<std::vector<std::string>> table_changes;
    std::optional<std::vector<std::string>> init_statements;
    load_policy load_mode = load_policy::append;
    int poll_interval_ms, stall_timeout_ms;
    std::chrono::seconds lease;
    std::optional<int> max_poll_interval_ms, cursor_delay_ms, reread_interval_ms;
    std::uint32_t pool_size = 0;

    static constexpr auto input_options() {
        using sdk::option;
        return sdk::options(
            option("read_once", &config::read_once)
                .by_default(false)
                .consumer_only()
                .doc("Reads all rows of the table or view once, without changing it, and ends."),
            option("reread_interval", &config::reread_interval_ms)
                .duration()
                .at_least(1)
                .consumer_only()
                .doc("With `read_once`, reads all rows again this long after each pass, instead of ending."),
            option("delete_after_read", &config::delete_after_read)
                .by_default(false)
                .consumer_only()
                .warns(R"([{"is":"true","with":{"cursor_column":"*"},"text":"has no effect with cursor_column"}])")
                .doc("Deletes a row of a queue table when it is acknowledged. With `false`, the row stays, and is redelivered each time "
                     "its lease expires. With either value, the input writes its leases to the column `locked_until`."),
            option("lease", &config::lease)
                .by_default(std::chrono::minutes(1))
                .at_least(std::chrono::seconds(2))
                .consumer_only()
                .doc("How long the input's claim on rows of a queue table lasts. After a crash, the rows are redelivered when it expires."),
            broker::pending_first_option(&config::pending_first)
                .warns(R"([{"without":["delete_after_read"],"text":"has no effect without delete_after_read"}])"),
            option("select_query", &config::select_query)
                .not_empty()
                .consumer_only()
                .doc("A custom query that fetches rows from a queue table. It must return the column `id`. Its parameter, `$1` or `?`, is "
                     "the number of rows to fetch."),
            option("cursor_column", &config::cursor_column)
                .not_empty()
                .consumer_only()
                .doc("Reads rows in the order of this increasing column, and leaves the table unchanged. On MySQL and MariaDB it can miss "
                     "a late commit: declare `single_writer`, or use `mysql_cdc`."),
            option("group", &config::group)
                .not_empty()
                .consumer_only()
                .warns(R"([{"stamps":true,"rereads":true,"text":"cursor_column and group"},)"
                       R"({"without":["cursor_column","publication"],"text":"has no effect without cursor_column"}])")
                .doc("The name under which the input saves its position."),
            option("resume", &config::resume)
                .consumer_only()
                .doc("Whether the input saves its position and continues from it. The default is true, except in `transfer`."),
            option("checkpoint_store", &config::checkpoint_store)
                .schema(R"("type":["string","object"],"x-mqb-checkpoint-store":["file","postgres","postgresql","mysql","mariadb"])")
                .not_empty()
                .consumer_only()
                .warns(R"([{"prefix":"file:","local_state":"file","text":"the position is saved in a file"}])")
                .doc("Where the cursor is saved: a table name, `file:///PATH`, a store, or a PostgreSQL or MariaDB URL that ends in "
                     "`/DATABASE/TABLE`. The default is the table `mqb_cursors_TABLE`."),
            option("single_writer", &config::single_writer)
                .by_default(false)
                .consumer_only()
                .doc("Declares that rows are committed in the order of `cursor_column`, so the cursor need not wait for other writers."),
            option("refuse_skips", &config::refuse_skips)
                .by_default(false)
                .consumer_only()
                .doc("Set by the host if the route saves its cursor and names no guarantee in `require`. The input then refuses a table or "
                     "a server on which the cursor can skip rows. A route file may not contain it."),
            option("cursor_delay", &config::cursor_delay_ms)
                .duration()
                .at_least(0)
                .consumer_only()
                .doc("How long the input waits before it reads newly found rows, so that earlier rows can still be committed. The default "
                     "is 100 ms for a PostgreSQL timestamp with fractional seconds. Otherwise it is 1 second for a column that is not "
                     "unique, and on MySQL and MariaDB without `single_writer`. In all other cases, there is no delay."),
            option("poll_interval", &config::poll_interval_ms)
                .duration()
                .by_default(100)
                .at_least(1)
                .consumer_only()
                .doc("How often a table without new rows is polled."),
            option("max_poll_interval", &config::max_poll_interval_ms)
                .duration()
                .at_least(1)
                .consumer_only()
                .doc("The longest polling interval. While there are no new rows, the interval doubles up to this value."),
            option("timestamps", &config::timestamps)
                .by_default("rfc3339")
                .value("text", timestamp_format::text)
                .value("rfc3339", timestamp_format::rfc3339)
                .warns(R"([{"with":{"connect_record":"*"},"text":"has no effect with connect_record"}])")
                .doc("The format of timestamps in rows that are read: the database's text or RFC 3339. One with a time zone is in UTC, and "
                     "one without gets no offset."),
            portable_values_option(),
            option("source_types", &config::source_types)
                .by_default(false)
                .consumer_only()
                .doc("Adds the types of the columns as the metadata `mqb.types`, for outputs that store types."),
            option("bits", &config::bits)
                .by_default("number")
                .value("base64", bit_format::base64)
                .value("number", bit_format::number)
                .doc("The format of MySQL's `BIT` values in rows that are read. With `number`, `BIT(1)` is a boolean."),
            option("connect_record", &config::connect_record)
                .value("with_schema", connect_envelope::with_schema)
                .value("without_schema", connect_envelope::without_schema)
                .consumer_only()
                .doc("Encodes rows as Kafka Connect's JDBC source and JSON converter do, which drops microseconds. Requires "
                     "`cursor_column` or `read_once`."),
            option("numeric_mapping", &config::numeric_mapping)
                .by_default("none")
                .value("none", jdbc_numeric_mapping::none)
                .value("precision_only", jdbc_numeric_mapping::precision_only)
                .value("best_fit", jdbc_numeric_mapping::best_fit)
                .consumer_only()
                .warns(R"([{"without":["connect_record"],"text":"has no effect without connect_record"}])")
                .doc("The encoding of PostgreSQL's `numeric` with `connect_record`, as the JDBC source's `numeric.mapping`."),
            option("publication", &config::publication)
                .not_empty()
                .consumer_only()
                .doc("Captures the changes of `table` through this PostgreSQL publication, as `postgres_cdc` does."),
            option("slot_name", &config::slot_name).consumer_only().doc("The replication slot for `publication`, which requires it."),
            option("create_publication", &config::create_publication)
                .by_default(false)
                .consumer_only()
                .doc("Creates `publication` for `table` if it does not exist."));
    }
    static constexpr auto output_options() {
        using sdk::option;
        constexpr std::string_view sql = R"("type":"string","minLength":1,"x-mqb-own-tokens":true,"x-mqb-expressions":true)";
        return sdk::options(
            option("columns", &config::columns)
                .value("auto")
                .suggested("auto")
                .publisher_only()
                .doc("With `auto`, the output writes each JSON field to the column of the same name. With `null`, it writes to a queue "
                     "table."),
            option("key", &config::key)
                .schema(R"("type":["string","array"],"minLength":1,"items":{"type":"string","minLength":1})")
                .publisher_only()
                .doc("The columns of a unique key, or `auto` for the primary key. A message updates the row with its key."),
            option("key_from", &config::key_from)
                .value("message_key", key_source::message_key)
                .value("kafka_position", key_source::kafka_position)
                .value("none", key_source::none)
                .publisher_only()
                .doc("Where the values of the `key` columns come from, instead of the payload. `message_key` uses the metadata `key`, and "
                     "`kafka_position` uses a Kafka record's topic, partition and offset. `none` inserts each message, even if the table's "
                     "primary key would be the default key."),
            option("fields", &config::fields)
                .by_default_json("[]")
                .publisher_only()
                .doc("The fields to write, besides those that `key` names. The default is all fields. Requires `columns: auto`."),
            option("table_changes", &config::table_changes)
                .publisher_only()
                .doc("The changes that `create` may make, as a list of `create`, `add_columns` and `widen`. The default is all "
                     "three."),
            option("lowercase_columns", &config::lowercase_columns)
                .by_default(false)
                .publisher_only()
                .warns(R"([{"without":["create"],"text":"has no effect without create"}])")
                .doc("Creates columns with lower-case names, which PostgreSQL finds without quotes."),
            option("keep_order", &config::keep_order)
                .by_default(true)
                .publisher_only()
                .doc("Makes later messages wait while one message keeps failing. With `false`, they can overtake it, unless the route asks "
                     "for order or the output has `mirror` or `stop_at_refusal`."),
            option("stop_at_refusal", &config::stop_at_refusal)
                .by_default(false)
                .publisher_only()
                .doc("Stops the route at a message that the table refuses, before any later one is written, as `mirror` does. Requires "
                     "`columns: auto`."),
            option("quote_table", &config::quote_table)
                .by_default(false)
                .publisher_only()
                .doc("Keeps the case of table names that come from a template in `table`, and allows `-` in them."),
            option("mirror", &config::mirror)
                .by_default(false)
                .publisher_only()
                .doc("Keeps tables equal to their captured source: uses their primary keys, applies truncates, skips redelivered changes, "
                     "and stops at a change that is refused. Requires `columns: auto`."),
            mqb::mirror::repair_option(&config::repair), mqb::mirror::on_partition_drop_option(&config::on_partition_drop),
            mqb::mirror::drop_columns_option(&config::drop_columns), mqb::mirror::drop_tables_option(&config::drop_tables),
            mqb::mirror::save_rows_option(&config::save_rows), mqb::mirror::other_writers_option(&config::other_writers),
            mqb::mirror::output_comparison_option(&config::comparison),
            option("trust_topic_order", &config::trust_topic_order)
                .by_default(false)
                .publisher_only()
                .warns(R"([{"without":["mirror"],"text":"has no effect without mirror"}])")
                .doc("Lets a mirror also skip changes that a capture has written to Kafka twice. If a change is written to its partition "
                     "after a newer one, it is then lost."),
            option("format", &config::format)
                .by_default("row")
                .value("row", changes::format::row)
                .value("debezium", changes::format::debezium)
                .publisher_only()
                .doc("What a payload is: a row, or a change event of Debezium. Requires `columns: auto`."),
            changes::flattened_option(&config::flattened),
            option("on_unknown_encoding", &config::on_unknown_encoding)
                .value("guess", changes::guess_policy::warn)
                .value("reject", changes::guess_policy::reject)
                .publisher_only()
                .doc("What happens to a value of a Debezium event whose time unit or scale is not stated. `guess` infers it from the "
                     "column and logs a warning. The default is `guess`, or `reject` with `mirror`."),
            option("version_column", &config::version_column)
                .not_empty()
                .publisher_only()
                .doc("The column with a row's version: a number or time that increases with each change. A message with a lower version "
                     "than the stored row leaves the row unchanged. Requires `key`."),
            option("schemas", &config::schemas)
                .publisher_only()
                .doc("The schemas that a templated `table` may name. A message for another one is dead-lettered. With `[]`, only names "
                     "without a schema are allowed."),
            option("extra_column", &config::extra_column)
                .not_empty()
                .publisher_only()
                .doc("A column that receives the fields without a column of their own, as a JSON object. Requires `columns: auto`."),
            option("on_unknown_field", &config::on_unknown_field)
                .schema(R"("type":"string","x-mqb-implied-default":"reject")")
                .value("warn")
                .value("reject")
                .publisher_only()
                .doc(
                    "What happens to a field without a column: `reject` rejects the message, and `warn` writes the row without the field."),
            option("on_removed_field", &config::on_removed_field)
                .value("clear", removed_field_policy::clear)
                .value("keep", removed_field_policy::keep)
                .publisher_only()
                .doc("What happens to a column whose field a captured MongoDB document lacks: `clear` sets it to NULL, and `keep` leaves "
                     "its value. The default is `clear` with `create`, `mirror` or `fields`. Otherwise such a route must choose."),
            option("on_rounding", &config::on_rounding)
                .value("warn", rounding_policy::warn)
                .value("reject", rounding_policy::reject)
                .publisher_only()
                .doc("What happens to a number or time with more digits than its column keeps."),
            option("on_invalid_value", &config::on_invalid_value)
                .by_default("reject")
                .value("reject", invalid_value_policy::reject)
                .value("replace", invalid_value_policy::replace)
                .publisher_only()
                .doc("What happens to a zero date or a NUL character on PostgreSQL, and to NaN, infinity or a date outside the years "
                     "0 to 9999 on MySQL. `replace` writes NULL, or U+FFFD for the character."),
            option("date_order", &config::date_order)
                .value("dmy")
                .value("mdy")
                .value("ymd")
                .value("iso")
                .publisher_only()
                .doc("The order of day, month and year in dates that are not ISO 8601, such as 03.04.2026. `iso` rejects such dates."),
            option("on_delete", &config::on_delete)
                .schema(R"("type":"string","x-mqb-implied-default":"delete")")
                .value("delete")
                .value("ignore")
                .publisher_only()
                .doc("What an output with `key` or `mirror` does with a captured delete or a tombstone."),
            option("on_truncate", &config::on_truncate)
                .schema(R"("type":"string","x-mqb-implied-default":"reject")")
                .value("reject")
                .value("delete")
                .value("ignore")
                .publisher_only()
                .warns(R"([{"is":"delete","input":"kafka","text":"a truncate is not ordered with the changes in other partitions, )"
                       R"(so the table stays correct only if all its changes are in one partition"}])")
                .doc("What `columns: auto` does with a captured truncate. `delete` deletes all rows of the table. The default is `reject`, "
                     "or `delete` with `mirror`."),
            option("insert_query", &config::insert_query)
                .schema(sql)
                .publisher_only()
                .doc("The statement to run for each message. Tokens such as `${payload:id}` become bound parameters."),
            option("init_statements", &config::init_statements)
                .publisher_only()
                .doc("SQL statements to run at each start, before the first write, such as `CREATE TABLE IF NOT EXISTS`."),
            option("load_mode", &config::load_mode)
                .by_default("append")
                .value("append", load_policy::append)
                .value("atomic_append", load_policy::atomic_append)
                .value("replace", load_policy::replace)
                .publisher_only()
                .doc("How rows are committed. `append` commits each batch. `atomic_append` commits a finite input as one transaction, and "
                     "`replace` also deletes the table's earlier rows in that transaction."),
            option("lookup_query", &config::lookup_query)
                .schema(sql)
                .publisher_only()
                .doc("A query to run for each message, with tokens such as `${payload:id}`. The output responds with the first row of the "
                     "result."),
            option("create", &config::create)
                .by_default(false)
                .doc("Creates a missing table with the columns of the messages, and adds new columns. An input, or an output whose "
                     "`columns` is not `auto`, creates a queue table."),
            option("max_columns", &config::max_columns)
                .by_default(500)
                .at_least(1)
                .publisher_only()
                .warns(R"([{"without":["create"],"text":"has no effect without create"}])")
                .doc("How many columns `create` may give a table. A message that needs more is rejected."),
            option("pool_size", &config::pool_size)
                .by_default(0)
                .publisher_only()
                .doc("The size of the connection pool that this output shares with outputs that have the same server, login and settings. "
                     "With 0, the output has one connection of its own."),
            option("bulk_copy", &config::bulk_copy)
                .templated_send_window("48")
                .by_default(false)
                .publisher_only()
                .warns(R"([{"is":"true","with":{"insert_query":"*"},"text":"has no effect with insert_query; use columns: auto"},)"
                       R"({"is":"true","with":{"mirror":"true"},"text":"has no effect with mirror, because COPY cannot update rows"},)"
                       R"({"is":"true","with":{"key":"*"},"text":"has no effect with key, because COPY cannot update rows"}])")
                .doc("Inserts with PostgreSQL's `COPY`, which is faster, and raises the default `send_window` to 48."),
            sdk::accept_loss_until_option(&config::accept_loss_until), sdk::read_again_until_option(&config::read_again_until),
            sdk::on_new_reader_option(&config::on_new_reader),
            option("exactly_once_scope", &config::exactly_once_scope)
                .not_empty()
                .publisher_only()
                .warns(R"([{"stamps":true,"needs":true,"sides":["publisher"],)"
                       R"("text":"a table or insert_query, and no lookup_query"}])")
                .doc("With `require: [exactly_once]`, the name under which committed messages are recorded. The default is the route's "
                     "name."),
            option("stall_timeout", &config::stall_timeout_ms)
                .duration()
                .by_default(default_stall_timeout_ms)
                .at_least(1000)
                .publisher_only()
                .doc("With `require: [exactly_once]`, how long a frozen host may keep its transaction open and hold up other hosts. It has "
                     "no effect on SQLite."),
            broker::max_destinations_option(&config::max_destinations));
    }
    static constexpr auto options() {
        return sdk::options(sdk::option("url", &config::url)
                                .required()
                                .not_empty()
                                .comma_list()
                                .uri_driver()
                                .address("server")
                                .warns(R"([{"prefix":"m","with":{"cursor_column":"*"},"without":["single_writer","connect_record"],)"
                                       R"("loss":true,)"
                                       R"("text":"on MariaDB a cursor skips a row that is committed after a row with a higher value; )"
                                       R"(set single_writer if that cannot happen"}])")
                                .doc("The database: `postgres://…`, `mysql://…`, `mariadb://…` or `sqlite://FILE`."),
                            sdk::option("table", &config::table)
                                .required()
                                .not_empty()
                                .destination(".")
                                .address("name")
                                .doc("The table, as `NAME` or `SCHEMA.NAME`. On an output, it can be a template.")) +
               input_options() + output_options() + server_options() + source_options();
    }

    // `bits` applies only to rows that become plain JSON. All other readers of a BIT value expect its bytes.
    config for_side(std::uint32_t side) const;
    // The names in `key`, which may be just `auto`. Empty without the option.
    std::vector<std::string> key_columns() const;
    write_policy policy() const;
    // Of insert_query or lookup_query. Throws bad_config.
    query_template query() const;
};

}  // namespace mqb::sqlx
