// The options of the clickhouse endpoint.
#pragma once

#include "changes/change.hpp"
#include "http_sink/settings.hpp"
#include "mirror/output_options.hpp"
#include "sql.hpp"
#include "types/value_writer.hpp"

namespace mqb::clickhouse {

enum class removal_policy : std::uint8_t { apply, ignore };
enum class unknown_field_policy : std::uint8_t { reject, ignore };

struct config : http_sink::settings {
    std::string url, cursor_column, select_columns;
    sdk::name_field table_template;
    sdk::json_value table, lookup_query, key;
    std::vector<std::string> round_columns;
    std::optional<std::vector<std::string>> table_changes;
    std::optional<std::string> username, password, database, group;
    std::optional<sdk::json_value> checkpoint_store, server_settings, comparison;
    std::map<std::string, sdk::name_field> columns;
    std::uint32_t poll_interval_ms = 100, max_poll_interval_ms = 0, min_age_ms = 0, max_columns = 500;
    bool source_types = false, create = false;
    bool async_insert = false, wait_for_async_insert = true, deduplicate_redeliveries = false, portable_values = true;
    std::optional<bool> resume;
    unknown_field_policy on_unknown_field = unknown_field_policy::reject;
    bool null_as_default = false, allow_precision_loss = false, single_writer = false;
    bool is_mirror = false, repair = false, drop_columns = false, drop_tables = false, save_rows = true;
    std::optional<std::vector<std::string>> other_writers;
    changes::format format = changes::format::row;
    removal_policy on_delete = removal_policy::apply, on_truncate = removal_policy::apply;
    mirror::partition_policy on_partition_drop = mirror::partition_policy::remove;

    static constexpr auto server_options() {
        using sdk::option;
        return sdk::options(
            option("url", &config::url)
                .required()
                .not_empty()
                .comma_list()
                .uri_driver()
                .address("server")
                .doc("The server's HTTP interface: `http://HOST:8123`, `https://…`, or `clickhouse[s]://HOST[:PORT][/DATABASE]`. Separate "
                     "replicas with commas."),
            option("table", &config::table)
                .schema(R"("type":"string","minLength":1,"x-mqb-own-tokens":true)")
                .address("name")
                .templated_send_window("64")
                .doc(
                    "The table, as `NAME` or `DATABASE.NAME`. With `mirror`, it can be a template. Required unless `lookup_query` is set."),
            option("database", &config::database)
                .not_empty()
                .address("scope")
                .doc("The database. By default, it is the user's default database."),
            option("username", &config::username)
                .doc("The user name. It overrides the one in the URL. Without either, the user is `default`."),
            option("password", &config::password).secret().doc("The user's password."),
            option("portable_values", &config::portable_values)
                .by_default(true)
                .doc("Overrides those format settings in the user's ClickHouse profile that would change values."),
            option("settings", &config::server_settings)
                .schema(R"("type":"object","additionalProperties":{"type":["string","number","boolean"]})")
                .doc("ClickHouse settings for every query, such as `{insert_quorum: auto}`."));
    }

    static constexpr auto cursor_options() {
        using sdk::option;
        return sdk::options(
            option("cursor_column", &config::cursor_column)
                .not_empty()
                .consumer_only()
                .doc("The column in whose order an input reads the table. Required. Its values may repeat."),
            option("group", &config::group).not_empty().consumer_only().doc("The name under which the input saves its position."),
            option("resume", &config::resume)
                .consumer_only()
                .doc("Whether the input saves its position and continues from it. The default is true, except in `transfer`."),
            option("checkpoint_store", &config::checkpoint_store)
                .schema(R"("type":["string","object"],"x-mqb-checkpoint-store":["file"])")
                .consumer_only()
                .warns(R"([{"prefix":"file:","local_state":"file","text":"the position is saved in a file"},)"
                       R"({"without":["group"],"text":"has no effect without group"}])")
                .doc("Where the cursor is saved: `file:///PATH` or a store. By default, it is saved in the state directory."),
            option("select_columns", &config::select_columns)
                .by_default("*")
                .not_empty()
                .consumer_only()
                .doc("The columns that the input reads into each message, separated by commas."),
            option("source_types", &config::source_types)
                .by_default(false)
                .consumer_only()
                .doc("Adds the types of the columns to each message, for outputs that store types."),
            option("single_writer", &config::single_writer)
                .by_default(false)
                .consumer_only()
                .warns(R"([{"unset":true,"warn":true,"loss":true,"sides":["consumer"],"without":["min_age"],)"
                       R"("text":"a cursor skips a row that is inserted after a row with a higher value; )"
                       R"(set single_writer if that cannot happen, or min_age"}])")
                .doc("Declares that rows are inserted in the order of `cursor_column`, so that none appears behind the cursor. Delivery is "
                     "then at least once."),
            option("min_age", &config::min_age_ms)
                .duration()
                .at_least(1)
                .consumer_only()
                .doc("How old the timestamp in `cursor_column` must be before the input reads a row. Setting it declares that no insert "
                     "takes longer to appear. Delivery is then at least once."),
            option("poll_interval", &config::poll_interval_ms)
                .duration()
                .by_default(100)
                .consumer_only()
                .doc("How long the input waits at the end of the table before it polls again."),
            option("max_poll_interval", &config::max_poll_interval_ms)
                .duration()
                .consumer_only()
                .doc("The longest polling interval. While there are no new rows, the interval doubles up to this value."));
    }

    static constexpr auto insert_options() {
        using sdk::option;
        const auto flag = [](std::string_view name, bool config::*member) {
            return option(name, member)
                .by_default(false)
                .publisher_only()
                .warns(R"([{"with":{"lookup_query":"*"},"text":"has no effect with lookup_query"}])");
        };
        return sdk::options(
            option("columns", &config::columns)
                .publisher_only()
                .doc("A template for each column to write. By default, each field of the payload goes to the column of its name."),
            option("on_unknown_field", &config::on_unknown_field)
                .by_default("reject")
                .value("reject", unknown_field_policy::reject)
                .value("ignore", unknown_field_policy::ignore)
                .publisher_only()
                .warns(R"([{"with":{"lookup_query":"*"},"text":"has no effect with lookup_query"},)"
                       R"({"with":{"columns":"*"},"text":"has no effect with columns"}])")
                .doc("What happens to a field without a column: `reject` rejects the message, and `ignore` omits the field."),
            flag("null_as_default", &config::null_as_default)
                .doc("Stores the type's or column's default when a null is written to a column or an element that is not Nullable, instead "
                     "of rejecting the message."),
            flag("allow_precision_loss", &config::allow_precision_loss)
                .doc("Rounds floats and cuts the excess digits of decimals and times, instead of rejecting the message."),
            option("round_columns", &config::round_columns)
                .publisher_only()
                .doc("The columns that may lose digits, as with `allow_precision_loss`."),
            flag("deduplicate_redeliveries", &config::deduplicate_redeliveries)
                .doc("Derives the deduplication token from the message ids and rows, so that the table also drops an identical batch after "
                     "a restart."),
            flag("async_insert", &config::async_insert).doc("Lets the server combine the inserts of several clients."),
            option("wait_for_async_insert", &config::wait_for_async_insert)
                .by_default(true)
                .publisher_only()
                .warns(R"([{"is":false,"with":{"async_insert":true},"loss":true,"text":"the server confirms rows before it stores them"},)"
                       R"({"without":["async_insert"],"text":"has no effect without async_insert"}])")
                .doc("With `async_insert`, waits until the rows are stored. `false` makes the route at most once."),
            option("lookup_query", &config::lookup_query)
                .schema(R"("type":"string","minLength":1,"x-mqb-own-tokens":true,"x-mqb-expressions":true)")
                .publisher_only()
                .doc("A SELECT to run for each message, with tokens such as `${payload:id}`. The output responds with the first row of the "
                     "result, and inserts nothing."));
    }

    static constexpr auto table_options() {
        using sdk::option;
        const auto detail = [](std::string_view name, auto member) {
            return option(name, member).publisher_only().warns(R"([{"without":["create"],"text":"has no effect without create"}])");
        };
        return sdk::options(
            option("create", &config::create)
                .by_default(false)
                .publisher_only()
                .doc("Creates `table` if it does not exist, and adds and widens columns as the messages need them."),
            option("key", &config::key)
                .schema(R"("type":["string","array"],"minLength":1,"items":{"type":"string","minLength":1})")
                .publisher_only()
                .doc("The sorting key of a created table, as a list or separated by commas. The table is then a `ReplacingMergeTree`. The "
                     "default of a mirror is the key of its source."),
            detail("table_changes", &config::table_changes)
                .doc("The changes that `create` may make, as a list of `create`, `add_columns` and `widen`. The default is all "
                     "three."),
            detail("max_columns", &config::max_columns)
                .by_default(500)
                .at_least(1)
                .doc("How many columns `create` may give a table. A message that needs more is rejected."));
    }

    static constexpr auto mirror_options() {
        using sdk::option;
        const auto removal = [](std::string_view name, removal_policy config::*member) {
            return option(name, member)
                .by_default("delete")
                .value("delete", removal_policy::apply)
                .value("ignore", removal_policy::ignore)
                .publisher_only();
        };
        return sdk::options(
            option("mirror", &config::is_mirror)
                .by_default(false)
                .publisher_only()
                .doc("Applies captured changes with a version and a deletion mark, so that `SELECT … FINAL` equals the source."),
            option("table_template", &config::table_template)
                .destination(".")
                .publisher_only()
                .doc("Set by the host to the template in a mirror's `table`, which is literal text in other endpoints."),
            option("format", &config::format)
                .by_default("row")
                .value("row", changes::format::row)
                .value("debezium", changes::format::debezium)
                .publisher_only()
                .doc("What the payloads of a mirror are: rows, or change events of Debezium."),
            removal("on_delete", &config::on_delete).doc("What a mirror does with a captured delete."),
            removal("on_truncate", &config::on_truncate).doc("What a mirror does with a captured truncate."),
            mirror::repair_option(&config::repair), mirror::on_partition_drop_option(&config::on_partition_drop),
            mirror::drop_columns_option(&config::drop_columns), mirror::drop_tables_option(&config::drop_tables),
            mirror::save_rows_option(&config::save_rows), mirror::other_writers_option(&config::other_writers),
            mirror::output_comparison_option(&config::comparison));
    }

    static constexpr auto options() {
        return server_options() + cursor_options() + insert_options() + table_options() + mirror_options() +
               output_options("zstd", "4 MiB") + client_options();
    }

    void check(std::uint32_t side) const;
    http_sink::server server() const;
    bool is_lookup() const noexcept { return !lookup_query.text.empty(); }
    bool ignores_unknown_fields() const noexcept { return on_unknown_field == unknown_field_policy::ignore; }
    bool ignores_deletes() const noexcept { return on_delete == removal_policy::ignore; }
    bool ignores_truncates() const noexcept { return on_truncate == removal_policy::ignore; }
    // `change` is a value of table_changes.
    bool allows_change(std::string_view change) const;
    std::vector<std::string> key_columns() const;
    value_rules rules_of(std::string_view column) const;

    // The URL parameters of each kind of statement.
    url_parameters common_parameters() const;
    url_parameters select_parameters() const;
    url_parameters insert_parameters() const;
    // Whether it only restores a default, so that a server without this setting does not need it.
    bool is_optional_parameter(const std::string& name) const;

    // The database, which may be empty, and the name.
    std::pair<std::string, std::string> table_parts() const;
    std::string quoted_table() const;
    std::string quoted_selection() const;
    std::string describe_sql() const;
};

}  // namespace mqb::clickhouse
