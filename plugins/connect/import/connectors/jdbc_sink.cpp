// The JDBC sink connectors of Confluent, Aiven and Debezium.
#include "../translators.hpp"
#include "sql_url.hpp"

#include <mqb/base/text.hpp>

namespace mqb::connect_import {
namespace {

/// What differs between the connectors.
struct jdbc_sink_rules {
    std::string_view key_mode, key_fields, value_fields, table_format;  // names of properties
    std::string_view replaced_in_topic;                                 // the characters that become `_` in a table's name
    bool quotes_names = true;
    bool creates_tables = false;
    bool adds_columns = false;
};

std::vector<std::string> take_field_names(properties& config, std::string_view key) {
    const auto text = config.take(key, "");
    if (text.find(':') != std::string::npos)
        config.refuse(key, "fields of single topics are not supported; use a connector for each topic");
    return split(literal(text));
}

void account_for_inserts(connector& sink) {
    if (base::lower_case(sink.config.peek("errors.tolerance")) == "all")
        sink.config.refuse("insert.mode",
                           "with errors.tolerance=all, an insert keeps a key's first row, and the route its last; use upsert");
    sink.note("A record with the key of an existing row updates that row, where insert.mode=insert fails.");
}

void take_row_key(connector& sink, const jdbc_sink_rules& rules, route& writer, node& endpoint) {
    properties& config = sink.config;
    const bool upserts = config.take_choice("insert.mode", "insert", {"insert", "multi", "upsert"}) == "upsert";
    const auto mode = config.take_choice(rules.key_mode, "none", {"none", "kafka", "record_key", "record_value"});
    auto columns = take_field_names(config, rules.key_fields);
    if (mode == "none") {
        if (upserts) config.refuse(rules.key_mode, "an upsert needs a key");
        endpoint["key_from"] = "none";
    } else if (mode == "kafka") {
        if (columns.empty()) columns = {"__connect_topic", "__connect_partition", "__connect_offset"};
        if (columns.size() != 3) config.refuse(rules.key_fields, "name three columns: for the topic, the partition and the offset");
        endpoint["key"] = columns;
        endpoint["key_from"] = "kafka_position";
        writer.input["kafka"]["source_metadata"] = true;
    } else {
        if (columns.empty() && mode == "record_value") config.refuse(rules.key_fields, "list the fields of the key");
        endpoint["key"] = columns.empty() ? node("auto") : node(columns);
        if (!upserts) account_for_inserts(sink);
    }
    if (mode == "record_key") {
        endpoint["key_from"] = "message_key";
        writer.key = record_form::json_with_schema;
    }
    if (!config.take_bool("delete.enabled", false)) return;
    if (mode != "record_key") config.refuse("delete.enabled", "needs " + std::string(rules.key_mode) + "=record_key");
    endpoint["on_delete"] = "delete";
}

/// The topic is a name or one metadata token.
std::string topic_in_table_name(std::string topic, std::string_view replaced, bool folds_case) {
    constexpr std::string_view token_start = "${metadata:";
    if (!topic.starts_with(token_start)) {
        for (const char character : replaced) topic = replace_all(topic, std::string(1, character), "_");
        return topic;
    }
    if (replaced.empty() && !folds_case) return topic;
    auto expression = "meta[\"" + topic.substr(token_start.size(), topic.size() - token_start.size() - 1) + "\"]";
    for (const char character : replaced) expression.insert(0, "replace(").append(", \"").append(1, character).append(R"(", "_"))");
    return "${expr:" + (folds_case ? "lower(" + expression + ")" : expression) + "}";
}

// PostgreSQL folds a name without quotes to lower case. Of three parts, the first is the database.
void take_table_name(properties& config, const jdbc_sink_rules& rules, const std::string& topic, node& endpoint) {
    const auto format = config.take(rules.table_format, "${topic}");
    if (replace_all(format, "${topic}", "").find('$') != std::string::npos) config.refuse(rules.table_format, "only ${topic} is supported");
    const bool folds_case = !rules.quotes_names && endpoint["url"].text().starts_with("postgres");
    const auto name = replace_all(folds_case ? base::lower_case(format) : format, "${topic}",
                                  topic_in_table_name(topic, rules.replaced_in_topic, folds_case));
    if (name.find("${metadata:") != std::string::npos || name.find("${expr:") != std::string::npos) {
        endpoint["table"] = name;
        if (rules.quotes_names) endpoint["quote_table"] = true;
        return;
    }
    const bool has_variable = name.find("${") != std::string::npos;
    auto parts = split(folds_case && !has_variable ? base::lower_case(name) : name, '.');
    if (parts.size() == 3) parts.erase(parts.begin());
    if (parts.empty() || parts.size() > 2) config.refuse(rules.table_format, "must give NAME or SCHEMA.NAME");
    for (auto& part : parts)
        if (rules.quotes_names && part != base::lower_case(part)) part.insert(0, "\"").append("\"");
    endpoint["table"] = join(parts, ".");
}

void add_table_changes(connector& sink, const jdbc_sink_rules& rules, node& endpoint) {
    if (!rules.adds_columns) endpoint["on_unknown_field"] = "reject";
    if (!rules.creates_tables && !rules.adds_columns) return;
    endpoint["create"] = true;
    if (rules.creates_tables) endpoint["table_changes"].append("create");
    if (rules.adds_columns) endpoint["table_changes"].append("add_columns");
    if (!rules.quotes_names && endpoint["url"].text().starts_with("postgres")) endpoint["lowercase_columns"] = true;
    endpoint["on_rounding"] = "warn";
    sink.note("Columns that the route creates can have other types than the connector would choose.");
}

// The connector leaves these decisions to the database.
void add_value_policies(node& endpoint) {
    override_default(endpoint, "on_unknown_field", "warn", "a field that gets no column is an error");
    override_default(endpoint, "on_rounding", node::null(), "a value that its column would round is an error");
    override_default(endpoint, "date_order", node::null(), "a date that is not ISO 8601 is an error");
    if (endpoint["table"].text().find("${") != std::string::npos)
        override_default(endpoint, "schemas", node::null(), "a topic cannot choose the schema");
}

node& add_jdbc_sink(connector& sink, const jdbc_sink_rules& rules) {
    properties& config = sink.config;
    route& writer = sink.add_route();
    writer.value = record_form::json_with_schema;
    node& endpoint = writer.output["sqlx"];
    endpoint = take_jdbc_connection(sink);
    endpoint["table"] = "";  // keeps its place until the transforms have given the topic
    endpoint["columns"] = "auto";
    endpoint["format"] = "debezium";
    take_row_key(sink, rules, writer, endpoint);
    if (const auto fields = take_field_names(config, rules.value_fields); !fields.empty()) endpoint["fields"] = fields;
    add_table_changes(sink, rules, endpoint);
    if (base::lower_case(config.peek("errors.tolerance")) != "all") {
        endpoint["stop_at_refusal"] = true;
        writer.input["kafka"]["source_metadata"] = true;  // so that the error names the record
    }
    translate_records(sink);
    if (!converter_has_schema(sink, "value")) config.refuse("value.converter", "a JDBC sink needs Avro, or JSON with schemas.enable=true");
    take_table_name(config, rules, writer.topic, endpoint);
    add_value_policies(endpoint);
    config.ignore({"batch.size", "max.retries", "retry.backoff.ms"});
    return endpoint;
}

}  // namespace

void translate_jdbc_sink(connector& sink) {
    properties& config = sink.config;
    jdbc_sink_rules rules{"pk.mode", "pk.fields", "fields.whitelist", "table.name.format", ""};
    const bool is_confluent = sink.class_name.starts_with("io.confluent.");
    const bool is_aiven = sink.class_name.starts_with("io.aiven.");
    if (!is_confluent && config.take_bool("table.name.normalize", false)) rules.replaced_in_topic = ".-";
    if (!is_aiven) rules.quotes_names = config.take_choice("quote.sql.identifiers", "always", {"always", "never"}) == "always";
    if (!is_confluent) rules.quotes_names = config.take_bool("sql.quote.identifiers", rules.quotes_names);
    rules.adds_columns = config.take_bool("auto.evolve", false);
    rules.creates_tables = config.take_bool("auto.create", false);
    node& endpoint = add_jdbc_sink(sink, rules);
    if (endpoint.find("key") != nullptr) override_default(endpoint, "on_delete", node::null(), "a tombstone deletes");
    take_utc_zone(config, "db.timezone");
    config.ignore({"table.types", "trim.sensitive.log", "mssql.use.merge.holdlock"});
}

void translate_debezium_jdbc_sink(connector& sink) {
    properties& config = sink.config;
    jdbc_sink_rules rules{"primary.key.mode", "primary.key.fields", "field.include.list", "table.name.format", "."};
    if (config.has("collection.name.format")) rules.table_format = "collection.name.format";
    rules.quotes_names = config.take_bool("quote.identifiers", false);
    rules.creates_tables = config.take_choice("schema.evolution", "none", {"none", "basic"}) == "basic";
    rules.adds_columns = rules.creates_tables;
    node& endpoint = add_jdbc_sink(sink, rules);
    if (endpoint.find("on_delete") == nullptr) endpoint["on_delete"] = "ignore";
    endpoint["on_truncate"] = config.take_bool("truncate.enabled", false) ? "delete" : "ignore";
    take_utc_zone(config, "use.time.zone");
    take_utc_zone(config, "database.time_zone");
    config.ignore({"flush.max.retries", "flush.retry.delay.ms", "use.reduction.buffer", "hibernate.dialect", "hibernate.show_sql",
                   "dialect.sqlserver.*"});
}

}  // namespace mqb::connect_import
