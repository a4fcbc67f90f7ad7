// Translates MongoDB's source and sink connectors, and Debezium's connector for MongoDB.
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "../translators.hpp"

namespace mqb::connect_import {
namespace {

// Returns the name of a class in one of the connector's packages. The first supported one is the default.
std::string take_mongo_class(properties& config, std::string_view key, std::string_view package, names supported) {
    const auto value = config.take(key, "");
    if (value.empty()) return std::string(*supported.begin());
    auto name = replace_all(value, "com.mongodb.kafka.connect." + std::string(package) + ".", "");
    std::vector<std::string> classes(supported.begin(), supported.end());
    std::erase(classes, "");
    if (!is_any(name, supported)) config.refuse(key, "the supported classes are: " + join(classes, ", "));
    return name;
}

void add_mongo_connection(connector& subject, node& endpoint) {
    endpoint["url"] = subject.url_without_secrets("connection.uri", subject.config.require("connection.uri"));
    endpoint["database"] = literal(subject.config.require("database"));
    subject.config.take_only("mongo.errors.tolerance", subject.config.peek("errors.tolerance", "none"), "must equal errors.tolerance");
    subject.config.ignore({"server.api.*", "mongo.errors.log.enable"});
}

// Empty if the pipeline has no stages, and missing unless they are all `$match`.
std::optional<std::string> match_condition(std::string pipeline) {
    if (pipeline.find_first_of("\"\\") == std::string::npos) pipeline = replace_all(pipeline, "'", "\"");
    boost::system::error_code error;
    const auto stages = boost::json::parse(pipeline.empty() ? "[]" : pipeline, error);
    if (!stages.is_array()) return std::nullopt;
    std::vector<std::string> conditions;
    for (const auto& stage : stages.get_array()) {
        const auto* members = stage.if_object();
        if (members == nullptr || members->size() != 1 || !members->contains("$match")) return std::nullopt;
        conditions.push_back(boost::json::serialize(members->at("$match")));
    }
    return conditions.size() > 1 ? "{\"$and\":[" + join(conditions, ",") + "]}" : join(conditions, "");
}

void add_event_selection(properties& config, node& input) {
    const bool copies_by_default = config.take_bool("copy.existing", false);
    const auto mode = config.take_choice("startup.mode", copies_by_default ? "copy_existing" : "latest", {"latest", "copy_existing"});
    if (mode == "latest") input["start"] = "latest";
    const auto condition = match_condition(config.take("pipeline", ""));
    if (!condition) config.refuse("pipeline", "only $match stages are supported, as JSON with quoted names");
    if (condition.value_or("").empty()) return;
    input["event_filter"] = literal(condition.value());
    if (mode != "latest")
        config.refuse("pipeline", "cannot filter the initial copy; once that is complete, import with startup.mode=latest");
}

void add_event_format(properties& config, node& input) {
    input["format"] = "change_event";
    const auto lookup = config.take_choice("change.stream.full.document", "default", {"default", "updateLookup", ""});
    const bool has_tombstones = config.take_bool("publish.full.document.only.tombstone.on.delete", false);
    if (config.take_bool("publish.full.document.only", false)) {
        input["full_document"] = "only";
        if (has_tombstones) input["deletes"] = "tombstone";
    } else if (lookup == "updateLookup") {
        input["full_document"] = "lookup";
    }
    const auto formatter =
        take_mongo_class(config, "output.json.formatter", "source.json.formatter", {"DefaultJson", "ExtendedJson", "SimplifiedJson"});
    if (formatter != "DefaultJson") input["event_json"] = formatter == "ExtendedJson" ? "canonical" : "simplified";
    config.take_only("output.format.key", "json");
    config.take_only("output.format.value", "json");
    config.ignore({"output.schema.*"});  // only the format `schema` reads them
    config.take_only("change.stream.document.key.as.key", "true");
}

std::string event_topic(properties& config) {
    std::vector<std::string> parts;
    for (const auto* key : {"topic.prefix", "database", "collection", "topic.suffix"})
        if (auto part = config.take(key, ""); !part.empty()) parts.push_back(std::move(part));
    return literal(join(parts, config.take("topic.separator", ".")));
}

void add_id_strategy(properties& config, route& sink_route, node& output) {
    const auto strategy = take_mongo_class(config, "document.id.strategy", "sink.processor.id.strategy",
                                           {"BsonOidStrategy", "ProvidedInValueStrategy", "ProvidedInKeyStrategy", "FullKeyStrategy"});
    const bool reads_key = strategy.ends_with("KeyStrategy");
    if (strategy == "ProvidedInValueStrategy") output["id_from"] = "value";
    if (reads_key) {
        output["id_from"] = strategy == "FullKeyStrategy" ? "whole_key" : "key";
        sink_route.key = record_form::json_with_schema;
    }
    if (config.take_bool("document.id.strategy.overwrite.existing", false)) output["overwrite_id"] = true;
    const bool deletes = config.take_bool("delete.on.null.values", false);
    if (deletes && !reads_key) config.refuse("delete.on.null.values", "needs ProvidedInKeyStrategy or FullKeyStrategy");
    if (deletes) output["on_delete"] = "delete";
}

void take_mongo_sink_options(properties& config) {
    take_mongo_class(config, "writemodel.strategy", "sink.writemodel.strategy", {"DefaultWriteModelStrategy", "ReplaceOneDefaultStrategy"});
    take_mongo_class(config, "delete.writemodel.strategy", "sink.writemodel.strategy", {"DeleteOneDefaultStrategy"});
    take_mongo_class(config, "post.processor.chain", "sink.processor", {"DocumentIdAdder"});
    config.take_only("key.projection.type", "none");
    config.take_only("value.projection.type", "none");
    config.take_only("field.renamer.mapping", "[]");
    config.take_only("field.renamer.regexp", "[]");
    if (!is_any(simple_name(config.peek("value.converter")), {"JsonConverter", "StringConverter", "AvroConverter"}))
        config.refuse("value.converter", "the documents keep their BSON types only with the JSON, String and Avro converters");
    config.ignore({"max.batch.size", "bulk.write.ordered", "rate.limiting.*", "max.num.retries", "retries.defer.timeout",
                   "key.projection.list", "value.projection.list"});
}

// The output reads every ISO 8601 time, so it needs no pattern that describes one.
void take_time_format(properties& config) {
    constexpr std::string_view key = "timeseries.timefield.auto.convert.date.format";
    const std::string pattern = config.take(key, "yyyy-MM-dd");
    const bool is_iso_date = pattern.starts_with("yyyy-MM-dd");
    const bool has_iso_clock = pattern == "yyyy-MM-dd" || pattern.find("HH:mm") != std::string::npos;
    if (!is_iso_date || !has_iso_clock) config.refuse(key, "only ISO 8601 patterns are supported, such as yyyy-MM-dd'T'HH:mm:ssX");
}

void add_time_series(properties& config, node& output, bool has_events) {
    const std::string time_field = config.take("timeseries.timefield", "");
    if (time_field.empty()) return;
    if (has_events) config.refuse("timeseries.timefield", "cannot be combined with change.data.capture.handler");
    if (output.find("on_delete") != nullptr) config.refuse("delete.on.null.values", "a time-series collection only takes inserts");
    node& series = output["time_series"];
    series["time_field"] = literal(time_field);
    if (const auto field = config.take("timeseries.metafield", ""); !field.empty()) series["meta_field"] = literal(field);
    if (const auto granularity = config.take_choice("timeseries.granularity", "", {"", "seconds", "minutes", "hours"});
        !granularity.empty())
        series["granularity"] = granularity;
    if (config.take_bool("timeseries.timefield.auto.convert", false)) {
        series["lenient_time"] = true;
        take_time_format(config);
    }
    config.accept({"timeseries.timefield.auto.convert.*"});  // only the conversion reads them, and ISO 8601 has no locale
    if (const auto seconds = config.take_int("timeseries.expire.after.seconds", 0); seconds > 0)
        output["ttl"] = node::unquoted(std::to_string(seconds) + "s");
}

// Kafka's retention counts from a record's timestamp, which the connectors leave to the producer.
void drop_change_time(route& capture) {
    node& step = capture.input["steps"].append(node());
    step["metadata"]["remove"].append("timestamp");
    step.comment("Without this, a record's timestamp is the time of its change.");
}

// The options that the routes of all collections share.
node debezium_mongo_input(connector& source) {
    properties& config = source.config;
    node input;
    input["url"] = source.url_without_secrets("mongodb.connection.string", config.require("mongodb.connection.string"));
    if (const auto user = config.take("mongodb.user", ""); !user.empty()) input["username"] = literal(user);
    if (const auto password = source.secret("mongodb.password"); !password.empty()) input["password"] = password;
    if (config.take_bool("mongodb.ssl.enabled", false)) input["tls"]["required"] = true;
    if (config.take_choice("snapshot.mode", "initial", {"initial", "no_data", "never"}) != "initial") input["start"] = "latest";
    input["group"] = source.name;
    input["format"] = "debezium";
    input["topic_prefix"] = config.require("topic.prefix");
    if (source_needs_schemas(source)) input["connect_schema"] = true;
    if (!config.take_bool("tombstones.on.delete", true)) input["deletes"] = "event";
    config.take_only("capture.mode", "change_streams_update_full");
    config.take_only("mongodb.authsource", "admin", "put authSource in the connection string instead");
    config.ignore({"mongodb.*.ms", "cursor.max.await.time.ms"});
    take_capture_tuning(source);
    return input;
}

}  // namespace

void translate_mongodb_source(connector& source) {
    properties& config = source.config;
    route& added = source.add_route();
    node& input = added.input["mongodb"];
    if (config.peek("collection").empty()) config.refuse("collection", "a route captures one collection; import one connector for each");
    add_mongo_connection(source, input);
    input["collection"] = literal(config.take("collection", ""));
    input["group"] = source.name;
    add_event_selection(config, input);
    add_event_format(config, input);
    drop_change_time(added);
    added.topic = event_topic(config);
    added.key = record_form::string;
    added.value = record_form::string;
    config.ignore({"batch.size", "poll.max.batch.size", "poll.await.time.ms", "heartbeat.*", "offset.partition.name",
                   "*copy.existing.max.threads", "*copy.existing.queue.size", "*copy.existing.allow.disk.use"});
    source.note("Before the first run, set the position to the `_id` of the connector's offset: mqbridge checkpoint set " + added.name +
                " FILE --to '{\"token\": ID}'.");
}

void translate_mongodb_sink(connector& sink) {
    properties& config = sink.config;
    route& added = sink.add_route();
    node& output = added.output["mongodb"];
    add_mongo_connection(sink, output);
    output["collection"] = literal(config.take("collection", ""));
    const bool has_events =
        !take_mongo_class(config, "change.data.capture.handler", "sink.cdc.mongodb", {"", "ChangeStreamHandler"}).empty();
    output["format"] = has_events ? "change_event" : "connect";
    added.value = has_events ? record_form::json : record_form::json_with_schema;
    if (!has_events) add_id_strategy(config, added, output);
    add_time_series(config, output, has_events);
    take_mongo_sink_options(config);
    translate_records(sink);
    if (output["collection"].empty()) output["collection"] = added.topic;
}

void translate_debezium_mongodb(connector& source) {
    const node shared = debezium_mongo_input(source);
    const auto collections = split(replace_all(source.config.require("collection.include.list"), "\\.", "."));
    for (const auto& name : collections) {
        const auto dot = name.find('.');
        if (dot == std::string::npos || name.find_first_of("\\*+?[](){}|^$") != std::string::npos) {
            source.config.refuse("collection.include.list", "must name each collection as DATABASE.COLLECTION, without patterns");
            continue;
        }
        route& added = source.add_route(collections.size() > 1 ? name : "");
        node& input = added.input["mongodb"];
        input = shared;
        input["database"] = name.substr(0, dot);
        input["collection"] = name.substr(dot + 1);
        source.config.take_only("database.include.list", name.substr(0, dot), "list only the collections, in collection.include.list");
        drop_change_time(added);
        added.topic = "${metadata:cdc.topic}";
        added.key = source_needs_schemas(source) ? record_form::json_with_schema : record_form::json;
        added.value = added.key;
    }
    source.note("Debezium's offset does not carry over. Before you stop the connector, run: mqbridge checkpoint set ROUTE FILE --to now.");
}

}  // namespace mqb::connect_import
