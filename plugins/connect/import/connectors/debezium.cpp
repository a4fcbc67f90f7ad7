// Debezium's source connectors for SQL databases.
#include <algorithm>

#include "../translators.hpp"
#include "sql_url.hpp"

#include <mqb/base/credential_names.hpp>
#include <mqb/base/text.hpp>

namespace mqb::connect_import {
namespace {

/// Debezium's regular expressions for schemas, databases or tables. They match a whole name, ignoring case.
struct name_patterns {
    std::vector<std::string> included, excluded;
};

std::vector<std::string> take_pattern_list(properties& config, const std::string& key, const std::string& old_key) {
    const auto& used_key = config.has(key) ? key : old_key;
    const auto text = config.take(used_key, "");
    for (const std::string_view syntax : {"(?=", "(?!", "(?<", "(?>", "*+", "++", "&&", "\\1", "\\,", "\"", "${"})
        if (text.find(syntax) != std::string::npos)
            config.refuse(used_key, "an expression with " + std::string(syntax) + " is not supported; list the names");
    return split(text);
}

name_patterns take_name_patterns(properties& config, const std::string& kind) {
    return {take_pattern_list(config, kind + ".include.list", kind + ".whitelist"),
            take_pattern_list(config, kind + ".exclude.list", kind + ".blacklist")};
}

bool is_sql_word(std::string_view text) { return !text.empty() && base::lower_case(variable_name(text)) == base::lower_case(text); }

/// The names, if each pattern is this many words with dots between them. Otherwise none.
std::vector<std::string> plain_names(const std::vector<std::string>& patterns, std::size_t words) {
    std::vector<std::string> found;
    for (const auto& pattern : patterns) {
        const auto name = replace_all(pattern, "\\.", ".");
        const auto parts = split(replace_all(name, "-", "_"), '.');
        const bool has_stray_dot = join(parts, ".").size() != name.size();
        if (parts.size() != words || has_stray_dot || !std::ranges::all_of(parts, is_sql_word)) return {};
        found.push_back(name);
    }
    return found;
}

void add_name_conditions(std::vector<std::string>& conditions, const std::string& name, const name_patterns& patterns) {
    const auto match = [&](const std::vector<std::string>& list) { return "matches(" + name + ", \"(?i)^(" + join(list, "|") + ")$\")"; };
    if (!patterns.included.empty()) conditions.push_back(match(patterns.included));
    if (!patterns.excluded.empty()) conditions.push_back("!" + match(patterns.excluded));
}

// A logical message has no table.
void add_table_filter(route& capture, const name_patterns& schemas, const name_patterns& tables) {
    std::vector<std::string> conditions;
    add_name_conditions(conditions, R"(meta["cdc.schema"])", schemas);
    add_name_conditions(conditions, R"(meta["cdc.schema"] + "." + meta["cdc.table"])", tables);
    if (conditions.empty()) return;
    capture.input["steps"].append(node::map({{"filter", literal(R"(meta["cdc.table"] == null || )" + join(conditions, " && "))}}));
}

/// The first value is the default of both programs.
void copy_mode(properties& config, std::string_view key, node& endpoint, std::string_view option, names values) {
    const auto value = config.take_choice(key, *values.begin(), values);
    if (value != *values.begin()) endpoint[option] = value;
}

std::string take_database_address(properties& config, std::string_view default_port) {
    const auto host = config.require("database.hostname");
    const bool is_bare_ipv6 = host.find(':') != std::string::npos && !host.starts_with('[');
    return literal((is_bare_ipv6 ? "[" + host + "]" : host) + ":" + config.take("database.port", default_port));
}

bool takes_snapshot(properties& config) {
    const auto mode =
        config.take_choice("snapshot.mode", "initial",
                           {"initial", "when_needed", "exported", "no_data", "never", "schema_only", "recovery", "schema_only_recovery"});
    return is_any(mode, {"initial", "when_needed", "exported"});
}

// Debezium does not read a table again after ALTER TABLE.
void add_start(node& endpoint, bool has_snapshot) {
    if (!has_snapshot) return override_default(endpoint, "start", "latest", "a new capture reads the existing rows");
    endpoint["start"] = "earliest";
    override_default(endpoint, "on_schema_change", "warn", "a table is sent again when ALTER TABLE rewrites its rows");
}

std::string take_topic_prefix(connector& source) {
    if (source.config.has("topic.prefix") || !source.config.has("database.server.name")) {
        source.config.ignore({"database.server.name"});
        return source.config.require("topic.prefix");
    }
    source.note("database.server.name is from Debezium 1. The route writes the events of Debezium 3, which have more fields.");
    return source.config.require("database.server.name");
}

// Debezium passes database.NAME and driver.NAME to the JDBC driver.
void ignore_driver_tuning(properties& config) {
    for (const std::string_view prefix : {"database.", "driver."})
        for (const auto& key : config.unread(prefix))
            if (is_driver_tuning(base::lower_case(key.substr(prefix.size())))) config.ignore({key});
}

void take_event_format(connector& source, route& capture, node& endpoint) {
    properties& config = source.config;
    const bool has_schemas = source_needs_schemas(source);
    capture.key = has_schemas ? record_form::json_with_schema : record_form::json;
    capture.value = capture.key;
    capture.topic = "${metadata:cdc.topic}";
    endpoint["format"] = "debezium";
    endpoint["topic_prefix"] = literal(take_topic_prefix(source));
    if (has_schemas) endpoint["connect_schema"] = true;
    if (!config.take_bool("tombstones.on.delete", true)) endpoint["deletes"] = "event";
    if (config.take_choice("skipped.operations", "t", {"t", "none"}) == "none") endpoint["truncates"] = "event";
    copy_mode(config, "decimal.handling.mode", endpoint, "decimal_handling", {"precise", "string", "double"});
    copy_mode(config, "time.precision.mode", endpoint, "time_precision", {"adaptive", "adaptive_time_microseconds", "connect"});
    copy_mode(config, "binary.handling.mode", endpoint, "binary_handling", {"bytes", "base64", "hex"});
    config.take_only("provide.transaction.metadata", "false", "the route writes no transaction topic");
    config.take_only("event.processing.failure.handling.mode", "fail", "the route stops at an event that it cannot read");
    config.take_only("schema.name.adjustment.mode", "none");
    config.take_only("field.name.adjustment.mode", "none");
    config.take_only("topic.delimiter", ".");
    for (const auto& key : config.keys("column."))
        if (!key.starts_with("column.propagate"))
            config.refuse(key,
                          "the route would publish these columns in full; hide them with ExtractNewRecordState and ReplaceField or "
                          "MaskField, or in PostgreSQL's publication");
    take_capture_tuning(source);
    ignore_driver_tuning(config);
}

std::string take_postgres_url(properties& config) {
    auto url = "postgres://" + take_database_address(config, "5432") + "/" + url_part(config.require("database.dbname"));
    std::vector<std::string> query;
    for (const std::string name : {"sslmode", "sslrootcert", "sslcert", "sslkey"})
        if (const auto value = config.take("database." + name, ""); !value.empty()) query.push_back(name + "=" + url_part(value));
    if (!query.empty()) url += "?" + join(query, "&");
    return url;
}

// A slot is bound to its decoder, but a copy at the same position can have another. Returns whether the slot itself is taken over.
bool take_slot(connector& source, node& endpoint) {
    properties& config = source.config;
    const auto slot = config.take("slot.name", "debezium");
    const auto publication = config.take("publication.name", "dbz_publication");
    const bool is_pgoutput = base::lower_case(config.take("plugin.name", "decoderbufs")) == "pgoutput";
    const bool repeats_snapshot = base::lower_case(config.take("snapshot.mode", "")) == "always";
    const bool has_snapshot = repeats_snapshot || takes_snapshot(config);
    config.take_only("slot.drop.on.stop", "false", "stopping the connector would drop its position; set it to false first");
    endpoint["slot_name"] = literal(is_pgoutput ? slot : slot + "_pgoutput");
    endpoint["publication"] = literal(publication);
    if (repeats_snapshot) endpoint["snapshot_at_start"] = true;
    add_start(endpoint, is_pgoutput && has_snapshot);
    if (is_pgoutput) {
        if (has_snapshot) override_default(endpoint, "initial_snapshot", "before_changes", "changes are sent during the snapshot");
        source.note("The route continues in the slot " + slot + " once the connector stops. Let the connector finish its snapshot first.");
        return true;
    }
    endpoint["create_slot"] = false;
    source.note("plugin.name is not pgoutput, so the route needs a copy of the slot. Create the publication " + publication +
                ", let the connector confirm a later change, stop it, and run: SELECT pg_copy_logical_replication_slot('" + slot + "', '" +
                slot + "_pgoutput', false, 'pgoutput'). Drop the old slot after the switch.");
    return false;
}

// A publication of all tables makes updates fail in those without a key, so it is created only where Debezium would create it.
void take_postgres_tables(properties& config, route& capture, node& endpoint, bool keeps_slot) {
    const auto mode = config.take_choice("publication.autocreate.mode", "all_tables", {"all_tables", "filtered", "disabled", "no_tables"});
    auto tables = take_name_patterns(config, "table");
    const auto listed = plain_names(tables.included, 2);
    const bool may_create = keeps_slot && is_any(mode, {"all_tables", "filtered"});
    const bool lists_tables = may_create && !listed.empty() && join(listed, "").find('-') == std::string::npos;
    if (lists_tables || (may_create && mode == "all_tables")) endpoint["create_publication"] = true;
    if (lists_tables) {
        endpoint["tables"] = listed;
        endpoint["tables"].comment("A new publication needs each table to exist, with this spelling.");
        tables.included.clear();
    } else if (mode == "filtered") {
        endpoint["publication"].comment("Unlike publication.autocreate.mode=filtered, the route does not create or extend it.");
    }
    add_table_filter(capture, take_name_patterns(config, "schema"), tables);
}

/// The databases, if each pattern starts with the name of one. Otherwise none.
std::vector<std::string> databases_of(const std::vector<std::string>& table_patterns) {
    std::vector<std::string> found;
    for (const auto& pattern : table_patterns) {
        const auto text = replace_all(pattern, "\\.", ".");
        const auto database = text.substr(0, text.find('.'));
        const bool has_open_end = pattern.starts_with(database + ".*") || pattern.starts_with(database + ".+");
        if (has_open_end || text.find('|') != std::string::npos) return {};
        if (std::ranges::count(found, database) == 0) found.push_back(database);
    }
    return plain_names(found, 1);
}

void take_mysql_tables(properties& config, route& capture, node& endpoint) {
    auto databases = take_name_patterns(config, "database");
    auto tables = take_name_patterns(config, "table");
    const auto named = plain_names(databases.included, 1);
    const auto implied = databases_of(tables.included);
    auto listed = plain_names(tables.included, 2);
    if (listed.empty()) {
        for (const auto& database : named.empty() ? implied : named) listed.push_back(database + ".*");
        if (!named.empty()) databases.included.clear();
    } else {
        tables.included.clear();
        const auto is_named = [&](const std::string& database) { return std::ranges::count(named, database) != 0; };
        if (std::ranges::all_of(implied, is_named)) databases.included.clear();
    }
    if (listed.empty()) listed.emplace_back("*.*");
    endpoint["tables"] = listed;
    add_table_filter(capture, databases, tables);
}

/// Whether Kafka Connect reads the property, and not the connector.
bool is_read_by_worker(std::string_view key) {
    const names patterns = {"worker.*",
                            "producer.*",
                            "consumer.*",
                            "admin.*",
                            "key.converter*",
                            "value.converter*",
                            "header.converter*",
                            "internal.*.converter",
                            "transforms*",
                            "predicates*",
                            "errors.*",
                            "topic.creation.*",
                            "tasks.max*",
                            "config.*",
                            "confluent.*",
                            "exactly.once.*",
                            "transaction.boundary*",
                            "offsets.storage.topic",
                            "offset.flush.*",
                            "*.plugin.version",
                            "_comment*"};
    return std::ranges::any_of(patterns, [key](std::string_view pattern) { return matches(key, pattern); });
}

// Oracle's URL can hold a login.
void pass_engine_property(connector& source, const std::string& key, node& endpoint) {
    const bool is_secret = base::is_credential_name(key, base::credential_use::imported) || key.ends_with("jaas.config");
    if (key.ends_with(".whitelist") || key.ends_with(".blacklist"))
        source.config.refuse(key, "Debezium 3 would ignore it; rename it to end with include.list or exclude.list");
    else if (is_secret || key == "database.url")
        endpoint["secret_properties"][key] = source.secret(key);
    else
        endpoint["properties"][key] = literal(source.config.take(key, ""));
}

}  // namespace

void take_capture_tuning(connector& source) {
    properties& config = source.config;
    config.ignore({"max.batch.size", "max.queue.size*", "poll.interval.ms", "snapshot.fetch.size", "snapshot.max.threads",
                   "snapshot.delay.ms", "snapshot.lock*", "snapshot.isolation.mode", "streaming.delay.ms", "incremental.snapshot.*",
                   "query.fetch.size", "retriable.restart.connector.wait.ms", "custom.metric.tags", "topic.cache.size",
                   "heartbeat.topics.prefix", "topic.heartbeat.prefix", "database.history*", "schema.history.internal*"});
    config.ignore({"errors.max.retries", "*.timeout.ms", "poll.dispatch.interval.ms", "snapshot.max.threads.multiplier",
                   "*legacy.snapshot.max.threads", "snapshot.tables.order.by.row.count", "guardrail.*", "memory.management.*",
                   "statistics.*", "openlineage.*", "custom.sanitize.pattern", "topic.heartbeat.name", "topic.transaction", "read.only"});
    if (config.take_int("heartbeat.interval.ms", 0) > 0)
        source.note("The heartbeat topic gets no more records. The route advances its position without heartbeats.");
    config.take_only("heartbeat.action.query", "", "the route runs no such query, and advances its position without one; remove it");
    if (!config.keys("signal.").empty()) source.note("The route reads no signals. Request a snapshot with `mqbridge snapshot`.");
    config.ignore({"signal.*"});
    config.ignore({"schemas.enable"});  // only a converter reads it, under its own prefix
}

void translate_debezium_postgres(connector& source) {
    properties& config = source.config;
    route& capture = source.add_route();
    node& endpoint = capture.input["postgres_cdc"];
    endpoint["url"] = take_postgres_url(config);
    take_sql_login(source, endpoint, "database.user", "database.password");
    config.take_only("database.sslpassword", "", "remove it, and set tls.cert_password in the route");
    const bool keeps_slot = take_slot(source, endpoint);
    take_postgres_tables(config, capture, endpoint, keeps_slot);
    take_event_format(source, capture, endpoint);
    copy_mode(config, "interval.handling.mode", endpoint, "interval_handling", {"numeric", "string"});
    if (config.take_choice("message.prefix.exclude.list", "", {"", ".*"}).empty()) {
        endpoint["logical_messages"] = true;
        endpoint["logical_messages"].comment("pg_logical_emit_message passes the steps too. Remove this if nothing reads PREFIX.message.");
    }
    if (!config.take_bool("publish.via.partition.root", false))
        source.note("The changes of a partition go to the topic of its partitioned table, as with publish.via.partition.root.");
    config.take_only("hstore.handling.mode", "json");
    config.take_only("include.unknown.datatypes", "false");
    // The PostgreSQL connector does not read the last four.
    config.ignore({"xmin.fetch.interval.ms", "lsn.flush.timeout.action", "slot.max.retries", "slot.retry.delay.ms", "slot.failover",
                   "status.update.interval.ms", "database.tcpKeepAlive", "schema.refresh.mode", "offset.mismatch.strategy",
                   "include.schema.changes", "database.server.id", "database.include.list", "database.whitelist"});
}

void translate_debezium_mysql(connector& source) {
    properties& config = source.config;
    route& capture = source.add_route();
    node& endpoint = capture.input["mysql_cdc"];
    const auto ssl_mode = config.take_choice(
        "database.ssl.mode", "preferred",
        {"preferred", "disabled", "required", "verify_ca", "verify_identity", "disable", "trust", "verify-ca", "verify-full"});
    const auto query = ssl_mode == "preferred" ? "" : "?ssl-mode=" + mysql_ssl_mode(ssl_mode);
    // A listed database need not exist yet, or may have another spelling.
    endpoint["url"] = "mysql://" + take_database_address(config, "3306") + "/information_schema" + query;
    take_sql_login(source, endpoint, "database.user", "database.password");
    take_mysql_tables(config, capture, endpoint);
    add_start(endpoint, takes_snapshot(config));
    endpoint["start_gtids"] =
        source.variable("gtids", "`gtids` in GET /connectors/" + source.name + "/offsets, after the connector has stopped");
    source.note("The server needs GTIDs and binlog_row_metadata = FULL before the connector stops. For a new capture, remove start_gtids.");
    take_event_format(source, capture, endpoint);
    copy_mode(config, "bigint.unsigned.handling.mode", endpoint, "bigint_unsigned_handling", {"long", "precise"});
    if (config.take_bool("include.schema.changes", true))
        source.note("WARNING: the schema change topic " + endpoint["topic_prefix"].text() +
                    " gets NO MORE RECORDS, although include.schema.changes is on by default. Do not switch if anything reads it.");
    config.take_only("include.query", "false");
    // These name the zone in which the driver reads a TIMESTAMP. The events have UTC in any case.
    config.ignore({"database.connectionTimeZone", "database.serverTimezone"});
    config.ignore({"database.server.id*", "database.allowPublicKeyRetrieval", "database.dbname", "connect.timeout.ms",
                   "connect.keep.alive*", "binlog.buffer.size", "binlog.net.*", "use.nongraceful.disconnect",
                   "min.row.count.to.stream.results"});
}

void translate_debezium_engine(connector& source) {
    properties& config = source.config;
    route& capture = source.add_route();
    const bool has_schemas = source_needs_schemas(source);
    capture.key = has_schemas ? record_form::json_with_schema : record_form::json;
    capture.value = capture.key;
    capture.topic = "${metadata:cdc.topic}";
    node& endpoint = capture.input["debezium"];
    endpoint["connector"] = base::lower_case(replace_all(simple_name(source.class_name), "Connector", ""));
    take_sql_login(source, endpoint, "database.user", "database.password");
    if (!has_schemas) endpoint["connect_schema"] = false;
    endpoint["start_offsets"] =
        source.variable("offsets", "the response of GET /connectors/" + source.name + "/offsets, after the connector has stopped");
    endpoint["properties"]["topic.prefix"] = literal(take_topic_prefix(source));
    config.take_only("event.processing.failure.handling.mode", "fail", "the route stops at an event that it cannot read");
    config.take_only("log.mining.buffer.type", "memory", "the plugin has no other buffer");
    config.ignore({"database.history*", "schema.history.internal", "schema.history.internal.kafka.*", "schema.history.internal.file.*",
                   "schema.history.internal.producer.*", "schema.history.internal.consumer.*", "errors.max.retries"});
    for (const auto& key : config.unread())
        if (!is_read_by_worker(key)) pass_engine_property(source, key, endpoint);
    source.note("The route needs the optional plugin debezium, which has never been tested against this database.");
    source.note("Let the connector finish its snapshot, and alter no table during the switch. For a new capture, remove start_offsets.");
}

}  // namespace mqb::connect_import
