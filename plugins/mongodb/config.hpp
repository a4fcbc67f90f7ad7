// config: what a route file may say about a mongodb endpoint.
#pragma once

#include "changes/options.hpp"
#include "support/checkpoint.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/pending_first.hpp>
#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/context.hpp>

namespace mqb::mongodb {

namespace broker = sdk::broker;

enum class form { envelope, envelope_json, envelope_text, raw, debezium, change_event, connect };
enum class mode { queue, snapshot, capture_new, capture_all };
enum class json_style { exact, relaxed, canonical, plain };
enum class duplicates { automatic, ignore, refuse };
enum class lost_history { fail, start_from_now };

struct time_series_settings {
    std::string time_field;
    std::optional<std::string> meta_field, granularity;
    bool lenient_time = false;

    static constexpr auto options() {
        using sdk::option;
        using self = time_series_settings;
        return sdk::options(
            option("time_field", &self::time_field)
                .required()
                .not_empty()
                .doc("The top-level field with each document's time. It must be a date, or an ISO 8601 string with an offset."),
            option("meta_field", &self::meta_field).not_empty().doc("The top-level field that identifies a series, such as a sensor."),
            option("granularity", &self::granularity)
                .value("seconds")
                .value("minutes")
                .value("hours")
                .doc("The usual interval between the documents of one series. The server's default is `seconds`."),
            option("lenient_time", &self::lenient_time)
                .by_default(false)
                .doc("Also accepts a time without an offset, as UTC, and an integer, as milliseconds since 1970."));
    }
};

struct config : broker::settings {
    std::string url, database;
    sdk::name_field collection;
    std::uint32_t max_destinations;
    std::optional<std::string> receive_query, group, version_field;
    std::optional<std::string> topic_prefix, deletes, on_delete, on_truncate;
    std::optional<std::string> full_document, event_json, event_filter, id_from;
    support::checkpoint_option checkpoint_store;
    std::optional<mode> start, consume;
    std::optional<bool> resume;
    form format;
    json_style extended_json;
    duplicates on_duplicate;
    lost_history on_gap;
    bool change_stream, report_outcome, shared, pending_first, mirror, connect_schema, overwrite_id, deletes_unmatched;
    bool flattened, decode_values;
    int poll_interval_ms, reply_polling_ms;
    std::chrono::seconds lease;
    std::optional<std::chrono::seconds> ttl;
    std::optional<std::int64_t> capped_size_bytes;
    std::optional<time_series_settings> time_series;
    sdk::json_value key, find, aggregate_query, update;  // the number of a template; key may be a text

    static constexpr auto change_options() {
        using sdk::option;
        return sdk::options(
            option("topic_prefix", &config::topic_prefix)
                .not_empty()
                .consumer_only()
                .doc("With `format: debezium`, the first part of the metadata `cdc.topic`. The default is the database's name."),
            option("connect_schema", &config::connect_schema)
                .by_default(false)
                .consumer_only()
                .doc("With `format: debezium`, wraps each key and event with its Kafka Connect `schema`."),
            option("deletes", &config::deletes)
                .value("event")
                .value("tombstone")
                .value("both")
                .consumer_only()
                .doc("Whether a captured delete becomes a message with a payload, a tombstone or both. The default is `event`, or `both` "
                     "with `format: debezium`."),
            option("deletes_unmatched", &config::deletes_unmatched)
                .by_default(false)
                .consumer_only()
                .doc("Set by the host if the output applies deletes. An update of a document that does not match `receive_query` is then "
                     "delivered as a delete. A route file may not contain it."),
            option("mirror", &config::mirror)
                .by_default(false)
                .publisher_only()
                .doc("Keeps the collection equal to a captured source. The output replaces and deletes documents by key, and applies "
                     "truncates. If MongoDB refuses a change, the route stops instead of dead-lettering it."),
            changes::flattened_option(&config::flattened), changes::decode_values_option(&config::decode_values),
            option("on_delete", &config::on_delete)
                .value("delete")
                .value("ignore")
                .publisher_only()
                .doc("Whether a captured delete removes its document or is ignored. Setting this option also makes every other message "
                     "replace its document. A tombstone removes a document if this is `delete`, or unset with `format: debezium`."),
            option("on_truncate", &config::on_truncate)
                .value("reject")
                .value("delete")
                .value("ignore")
                .publisher_only()
                .warns(R"([{"is":"delete","input":"kafka","text":"a truncate is not ordered with the changes in other partitions"}])")
                .doc("What the output does when the source table was truncated. `delete` deletes all documents of the collection. The "
                     "default is `reject`, or `delete` with `mirror`."));
    }
    static constexpr auto connector_options() {
        using sdk::option;
        return sdk::options(
            option("full_document", &config::full_document)
                .value("lookup")
                .value("only")
                .consumer_only()
                .doc("With `format: change_event`, delivers the current document with each update. `lookup` adds it to the event, and "
                     "`only` delivers it instead of the event."),
            option("event_json", &config::event_json)
                .value("legacy")
                .value("canonical")
                .value("simplified")
                .consumer_only()
                .doc("The JSON style of `format: change_event`. The default is `legacy`. `simplified` writes ids, dates, "
                     "decimals and bytes as strings."),
            option("event_filter", &config::event_filter)
                .consumer_only()
                .doc("With `format: change_event` and `start: latest`, a `$match` condition for the events, as a "
                     "string of Extended JSON."),
            option("id_from", &config::id_from)
                .value("value")
                .value("key")
                .value("whole_key")
                .publisher_only()
                .doc("With `format: connect`, where the `_id` comes from: the field `_id` of the record's `value` or `key`, or the "
                     "`whole_key`. The default is a new ObjectId."),
            option("overwrite_id", &config::overwrite_id)
                .by_default(false)
                .publisher_only()
                .doc("With `format: connect`, replaces an `_id` that the record's value already has with the one from `id_from`."));
    }
    static constexpr auto options() {
        using sdk::option;
        constexpr std::string_view json_template = R"("type":"string","x-mqb-template":"json")";
        return sdk::options(
                   option("url", &config::url)
                       .required()
                       .not_empty()
                       .uri_driver()
                       .address("server")
                       .doc("The MongoDB connection string, such as `mongodb://host:27017`. It can name several servers, and set any "
                            "option of libmongoc."),
                   option("database", &config::database).required().not_empty().address("scope").doc("The name of the database."),
                   option("collection", &config::collection)
                       .required()
                       .not_empty()
                       .destination()
                       .address("name")
                       .doc("The name of the collection. On an output, it can be a template."),
                   broker::max_destinations_option(&config::max_destinations),
                   option("format", &config::format)
                       .by_default("envelope")
                       .value("text", form::envelope_text)
                       .value("raw", form::raw)
                       .value("envelope", form::envelope)
                       .value("envelope_json", form::envelope_json)
                       .value("envelope_text", form::envelope_text)
                       .value("payload", form::raw)
                       .value("debezium", form::debezium)
                       .value("change_event", form::change_event)
                       .value("connect", form::connect)
                       .doc("How an output stores a message, and an input a reply. `raw` stores the payload as the document, and the "
                            "`envelope` formats add its metadata. With `debezium` or `change_event`, an input delivers Debezium's or "
                            "MongoDB's change events instead of documents, and an output applies them. `connect` stores Kafka Connect's "
                            "records."),
                   option("extended_json", &config::extended_json)
                       .by_default("exact")
                       .value("exact", json_style::exact)
                       .value("relaxed", json_style::relaxed)
                       .value("canonical", json_style::canonical)
                       .value("plain", json_style::plain)
                       .doc("How BSON types are written in the JSON payload. `exact` keeps every type, and `relaxed` and `canonical` are "
                            "MongoDB's styles. `plain` writes ObjectIds, UUIDs, dates, decimals and bytes as strings, for readers other "
                            "than MongoDB."),
                   option("start", &config::start)
                       .value("earliest", mode::capture_all)
                       .value("latest", mode::capture_new)
                       .consumer_only()
                       .warns(R"([{"is":"latest","without":["group"],"loss":true,)"
                              R"("text":"without group each run starts at the end of the change stream"}])")
                       .doc("Where a capture without a saved position starts. `earliest`, the default, reads the existing documents, and "
                            "then the changes. `latest` reads only the changes from now on."),
                   option("consume", &config::consume)
                       .value("delete", mode::queue)
                       .value("consumer", mode::queue)
                       .value("snapshot", mode::snapshot)
                       .consumer_only()
                       .doc("Reads the collection in another way than by capturing its changes. `snapshot` reads the documents once, and "
                            "ends. `delete` uses the collection as a queue, and deletes each delivered document. `consumer` is an older "
                            "spelling of `delete`."),
                   option("change_stream", &config::change_stream)
                       .by_default(false)
                       .consumer_only()
                       .warns(R"([{"with":{"consume":"*"},"text":"has no effect, because consume is set"},)"
                              R"({"with":{"start":"*"},"text":"has no effect, because start is set"},)"
                              R"({"is":"true","without":["start","consume","group"],"loss":true,)"
                              R"("text":"without group each run starts at the end of the change stream"}])")
                       .doc("An older spelling of `start: latest`."),
                   option("receive_query", &config::receive_query)
                       .consumer_only()
                       .doc("A MongoDB query that selects the documents to read, as a string of Extended JSON. A capture delivers deletes "
                            "regardless of it."),
                   option("poll_interval", &config::poll_interval_ms)
                       .duration()
                       .by_default(100)
                       .at_least(1)
                       .consumer_only()
                       .doc("With `consume: delete`, how often an empty collection is polled."),
                   broker::pending_first_option(&config::pending_first)
                       .warns(R"([{"without":["start","consume"],"text":"has no effect without consume: delete"}])"),
                   option("lease", &config::lease)
                       .by_default(std::chrono::minutes(1))
                       .at_least(std::chrono::seconds(2))
                       .consumer_only()
                       .doc("With `consume: delete`, how long the input's claim on a document lasts. After a crash, the document is "
                            "delivered again when this time has passed."),
                   option("group", &config::group)
                       .not_empty()
                       .consumer_only()
                       .doc("The name under which a capture or snapshot saves its position. Only one input at a time may use it."),
                   option("resume", &config::resume)
                       .consumer_only()
                       .doc("Whether the input saves its position, and continues there after a restart. It does so unless this is `false`, "
                            "or the route is a `transfer`."),
                   option("checkpoint_store", &config::checkpoint_store)
                       .schema(R"("type":["string","object"],"x-mqb-checkpoint-store":["file","mongodb","mongodb+srv"])")
                       .not_empty()
                       .consumer_only()
                       .warns(R"([{"prefix":"file:","local_state":"file","text":"the position is saved in a file"}])")
                       .doc("Where the position is stored: a collection, `file:///PATH` or a store. The default is the collection "
                            "`mqb_cursors_COLLECTION`."),
                   option("on_gap", &config::on_gap)
                       .by_default("fail")
                       .value("fail", lost_history::fail)
                       .value("start_from_now", lost_history::start_from_now)
                       .consumer_only()
                       .doc("What a capture does if the oplog no longer contains its saved position. `fail` stops the route. "
                            "`start_from_now` reports a gap, and continues without the lost changes."),
                   option("key", &config::key)
                       .schema(R"("type":"string","minLength":1,"x-mqb-template":"optional")")
                       .publisher_only()
                       .doc("The name of the payload field that becomes the `_id`, or a template for the `_id`. A message replaces the "
                            "document with that `_id`."),
                   option("on_duplicate", &config::on_duplicate)
                       .by_default("auto")
                       .value("auto", duplicates::automatic)
                       .value("ignore", duplicates::ignore)
                       .value("refuse", duplicates::refuse)
                       .publisher_only()
                       .doc("What the output does if a document with the same `_id` exists: `ignore` counts the message as delivered, and "
                            "`refuse` rejects it. `auto` rejects it only with `format: raw` and no `key`."),
                   option("report_outcome", &config::report_outcome)
                       .by_default(false)
                       .publisher_only()
                       .doc("Returns each message as a response, with the metadata `mongodb.outcome` set to `inserted` or `existed`."),
                   option("ttl", &config::ttl)
                       .at_most(std::chrono::seconds(INT32_MAX))
                       .publisher_only()
                       .warns(R"([{"above":0,"limit":true,"text":"the server removes documents after {}, read or not"}])")
                       .doc("Creates a TTL index that removes documents this long after `created_at`. With `time_series`, the new "
                            "collection removes them this long after their time."),
                   option("capped_size_bytes", &config::capped_size_bytes)
                       .at_least(1)
                       .publisher_only()
                       .warns(
                           R"([{"above":0,"limit":true,"text":"beyond {} bytes, the server removes the oldest documents, read or not"}])")
                       .doc("Creates a missing collection as a capped collection of this size."),
                   option("time_series", &config::time_series)
                       .publisher_only()
                       .doc("Creates a missing collection as a time-series collection, and stores each document's time as a date. It takes "
                            "`time_field`, `meta_field`, `granularity` and `lenient_time`."),
                   option("find", &config::find)
                       .schema(json_template)
                       .publisher_only()
                       .doc("Queries the collection instead of inserting. The value is a template for a MongoDB filter, and the output "
                            "responds with the first matching document."),
                   option("aggregate_query", &config::aggregate_query)
                       .schema(json_template)
                       .publisher_only()
                       .doc("Runs an aggregation instead of inserting. The value is a template for the pipeline, and the output responds "
                            "with its first result."),
                   option("update", &config::update)
                       .schema(json_template)
                       .publisher_only()
                       .doc("A template for a MongoDB update. The output upserts the document that `find` matches, and responds with that "
                            "document."),
                   option("version_field", &config::version_field)
                       .not_empty()
                       .publisher_only()
                       .doc("The name of a version field that `update` sets. The update is skipped if the stored document has the same or "
                            "a higher version."),
                   option("reply_polling", &config::reply_polling_ms)
                       .duration()
                       .by_default(50)
                       .at_least(1)
                       .publisher_only()
                       .doc("With `request_reply`, how often the output looks for responses in the collection `COLLECTION_replies`."),
                   option("shared", &config::shared)
                       .by_default(true)
                       .doc("Lets outputs with the same URL and credentials share a connection pool.")) +
               change_options() + connector_options() + login_options() + connection_options() + source_options() + request_options();
    }

    // Throws bad_config.
    void check(std::uint32_t side) const;
    config in_route(const sdk::context& made) const;

    mode reading() const noexcept { return consume.value_or(start.value_or(change_stream ? mode::capture_new : mode::capture_all)); }
    bool applies_changes() const noexcept { return mirror || on_delete || format == form::debezium || has_connector_format(); }
    bool has_connector_format() const noexcept { return format == form::change_event || format == form::connect; }
    bool takes_id_from_key() const noexcept { return id_from == "key" || id_from == "whole_key"; }
    bool has_tombstones() const noexcept { return deletes ? deletes != "event" : format == form::debezium; }
    bool looks_up() const noexcept { return is_set(find) || is_set(aggregate_query); }
    bool ignores_duplicates() const noexcept {
        return on_duplicate == duplicates::automatic ? format != form::raw || is_set(key) : on_duplicate == duplicates::ignore;
    }
    std::string name() const { return database + '.' + collection; }
    static bool is_set(const sdk::json_value& field) noexcept { return !field.is(sdk::json_kind::null); }
};

bool is_collection_name(std::string_view name) noexcept;

}  // namespace mqb::mongodb
