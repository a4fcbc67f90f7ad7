// The JDBC source connectors of Confluent and Aiven. Each table becomes a route.
#include "../translators.hpp"
#include "sql_url.hpp"

#include <mqb/base/text.hpp>

namespace mqb::connect_import {
namespace {

node milliseconds_node(std::int64_t count) { return node::unquoted(std::to_string(count) + "ms"); }

std::vector<std::string> take_polled_tables(properties& config) {
    const bool has_query = !config.peek("query").empty();
    for (const std::string_view key : {"query", "query.suffix"})
        config.take_only(key, "", "the route reads tables and views; create a view, and name it in table.whitelist");
    auto tables = config.take_list("table.whitelist");
    if (tables.empty() && !has_query) config.refuse("table.whitelist", "list the tables, because each becomes a route");
    const auto catalog = config.take("catalog.pattern", "");
    const bool is_postgres = config.peek("connection.url").starts_with("jdbc:postgresql:");
    const auto schema_pattern = config.take("schema.pattern", "");
    const auto& schema = is_postgres || catalog.empty() ? schema_pattern : catalog;
    if (schema.find('%') != std::string::npos)
        config.refuse(schema == catalog ? "catalog.pattern" : "schema.pattern", "must be a name without %");
    for (auto& table : tables) {
        auto parts = split(replace_all(replace_all(table, "\"", ""), "`", ""), '.');
        if (parts.empty() || parts.size() > 2) config.refuse("table.whitelist", "a table must be NAME or SCHEMA.NAME");
        if (parts.size() == 1 && !schema.empty()) parts.insert(parts.begin(), schema);
        table = join(parts, ".");
    }
    return tables;
}

// The input orders rows with equal timestamps by the primary key, so it needs no incrementing column beside them.
void take_cursor(connector& source, node& polling, bool has_timestamp) {
    properties& config = source.config;
    const std::string_view key = has_timestamp ? "timestamp.column.name" : "incrementing.column.name";
    const auto column = config.take(key, "");
    if (split(column).size() != 1) config.refuse(key, "name exactly one column");
    polling["cursor_column"] = literal(column);
    polling["checkpoint_store"] = "cursors.json";
    if (const auto delay = config.take_int("timestamp.delay.interval.ms", 0); delay > 0 && has_timestamp)
        polling["cursor_delay"] = milliseconds_node(delay);
    const auto url = config.peek("connection.url");
    if (url.starts_with("jdbc:mysql:") || url.starts_with("jdbc:mariadb:")) {
        source.note("The route reads new rows with brief shared locks, so that it does not skip those of an open transaction.");
        if (has_timestamp && polling.find("cursor_delay") == nullptr)
            config.refuse("timestamp.delay.interval.ms",
                          "MySQL stamps a row when its statement starts, so a slow statement's rows would be skipped; set it above the "
                          "duration of the longest write, such as 60000");
    }
    const std::string position =
        has_timestamp ? "'text:YYYY-MM-DD HH:MM:SS'`, with a UTC time just before `timestamp`" : "N`, with `incrementing`";
    source.note("Before the first start, run `mqbridge checkpoint set ROUTE FILE --to " + position + " in GET /connectors/" + source.name +
                "/offsets. Otherwise all rows are sent again.");
}

node take_polling(connector& source) {
    properties& config = source.config;
    const auto mode = config.take_choice("mode", "", {"bulk", "incrementing", "timestamp", "timestamp+incrementing"});
    const auto interval = config.take_int("poll.interval.ms", 5000);
    if (interval < 1 || interval > INT32_MAX) config.refuse("poll.interval.ms", "must be from 1 to 2147483647");
    if (mode == "bulk") return node::map({{"read_once", true}, {"reread_interval", milliseconds_node(interval)}});
    node polling = node::map({{"poll_interval", milliseconds_node(interval)}});
    if (!mode.empty()) take_cursor(source, polling, mode != "incrementing");
    return polling;
}

}  // namespace

void translate_jdbc_source(connector& source) {
    properties& config = source.config;
    const node connection = take_jdbc_connection(source);
    const node polling = take_polling(source);
    const auto prefix = config.take("topic.prefix", "");
    const bool has_schema = source_needs_schemas(source);
    const std::string_view old_mapping = config.take_bool("numeric.precision.mapping", false) ? "precision_only" : "none";
    const auto mapping = config.take_choice("numeric.mapping", old_mapping, {"none", "precision_only", "best_fit"});
    const auto tables = take_polled_tables(config);
    for (const auto& table : tables) {
        route& reader = source.add_route(tables.size() == 1 ? "" : base::lower_case(variable_name(table)));
        reader.topic = literal(prefix + simple_name(table));
        reader.value = has_schema ? record_form::json_with_schema : record_form::json;
        node& endpoint = reader.input["sqlx"];
        endpoint = connection;
        endpoint["table"] = literal(table);
        if (table.find('.') == std::string::npos && !endpoint["url"].text().starts_with("sqlite"))
            endpoint["table"].comment("Write SCHEMA.NAME if it is outside the connection's default schema.");
        for (const node& option : polling.children()) endpoint[option.key()] = option;
        if (polling.find("cursor_column") != nullptr) endpoint["group"] = literal(reader.name);
        endpoint["connect_record"] = has_schema ? "with_schema" : "without_schema";
        if (mapping != "none") endpoint["numeric_mapping"] = mapping;
        reader.output["kafka"]["on_missing_key"] = "no_key";  // as with the connector, the records spread over the partitions
    }
    if (tables.empty()) source.add_route().value = record_form::json_with_schema;  // so that the remaining properties are checked
    take_utc_zone(config, "db.timezone");
    config.take_only("timestamp.granularity", "connect_logical");
    config.ignore({"timestamp.initial*"});  // the connector's offset replaces it
    config.accept({"incrementing.column.name", "timestamp.column.name"});
    config.ignore({"batch.max.rows", "table.poll.interval.ms", "table.types", "table.monitoring.*", "validate.non.null",
                   "query.retry.attempts", "quote.sql.identifiers", "sql.quote.identifiers", "timestamp.delay.interval.ms"});
}

}  // namespace mqb::connect_import
