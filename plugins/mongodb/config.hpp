// config: what a route file may say about a mongodb endpoint.
#pragma once

#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/context.hpp>

namespace mqb::mongodb {

namespace broker = sdk::broker;

enum class form { normal, json, text, raw };
enum class mode { queue, snapshot, capture_new, capture_all };
enum class json_style { exact, relaxed, canonical };
enum class duplicates { automatic, ignore, refuse };
enum class lost_history { fail, start_from_now };

struct config : broker::settings {
    std::string url, database, collection;
    std::optional<std::string> receive_query, cursor_id, checkpoint_store, meta_collection, update_batch_field;
    std::optional<mode> consume;
    form format;
    json_style extended_json;
    duplicates on_duplicate;
    lost_history on_history_lost;
    bool change_stream, report_outcome, shared;
    int polling_interval_ms, reply_polling_ms, lease_seconds;
    std::optional<std::int64_t> ttl_seconds, capped_size_bytes;
    sdk::json_value id_field, find, aggregate_query, update;  // the number of a template; id_field may be a text

    static constexpr auto options() {
        using sdk::option;
        constexpr std::string_view json_template = R"("type":"string","x-mqb-template":"json")";
        return sdk::options(option("url", &config::url)
                                .required()
                                .not_empty()
                                .uri_driver()
                                .doc("A connection string, with all that libmongoc takes in one."),
                            option("database", &config::database).required().not_empty().doc("Its name."),
                            option("collection", &config::collection).not_empty().doc("Unset: the name of the route."),
                            option("format", &config::format)
                                .by_default("normal")
                                .value("normal", form::normal)
                                .value("json", form::json)
                                .value("text", form::text)
                                .value("raw", form::raw)
                                .value("envelope", form::normal)
                                .value("envelope_json", form::json)
                                .value("envelope_text", form::text)
                                .value("payload", form::raw)
                                .doc("How a message or a reply is stored."),
                            option("extended_json", &config::extended_json)
                                .by_default("exact")
                                .value("exact", json_style::exact)
                                .value("relaxed", json_style::relaxed)
                                .value("canonical", json_style::canonical)
                                .doc("How a document becomes a payload."),
                            option("consume", &config::consume)
                                .value("delete", mode::queue)
                                .value("consumer", mode::queue)
                                .value("snapshot", mode::snapshot)
                                .value("capture_new", mode::capture_new)
                                .value("capture_all", mode::capture_all)
                                .consumer_only()
                                .doc("Unset: `capture_all`."),
                            option("change_stream", &config::change_stream)
                                .by_default(false)
                                .consumer_only()
                                .doc("The older way to say `capture_new`."),
                            option("receive_query", &config::receive_query).consumer_only().doc("A filter, as a text of Extended JSON."),
                            option("polling_interval_ms", &config::polling_interval_ms)
                                .by_default(100)
                                .at_least(1)
                                .consumer_only()
                                .doc("`delete`: how often an empty queue is asked."),
                            option("lease_seconds", &config::lease_seconds)
                                .by_default(60)
                                .at_least(2)
                                .consumer_only()
                                .doc("`delete`: when the documents of an input that has died come again."),
                            option("cursor_id", &config::cursor_id)
                                .not_empty()
                                .consumer_only()
                                .doc("The name under which a snapshot or capture keeps its position."),
                            option("checkpoint_store", &config::checkpoint_store)
                                .not_empty()
                                .consumer_only()
                                .doc("Where. Unset: in the collection `mqb_cursors_COLLECTION`."),
                            option("on_history_lost", &config::on_history_lost)
                                .by_default("fail")
                                .value("fail", lost_history::fail)
                                .value("start_from_now", lost_history::start_from_now)
                                .consumer_only()
                                .doc("Where the oplog no longer has that position."),
                            option("id_field", &config::id_field)
                                .schema(R"("type":"string","minLength":1,"x-mqb-template":"optional")")
                                .publisher_only()
                                .doc("The field of the payload, or a template, that is the `_id`."),
                            option("on_duplicate", &config::on_duplicate)
                                .by_default("auto")
                                .value("auto", duplicates::automatic)
                                .value("ignore", duplicates::ignore)
                                .value("refuse", duplicates::refuse)
                                .publisher_only()
                                .doc("Of an `_id`. `auto`: refused only with `format: raw` and no `id_field`."),
                            option("report_outcome", &config::report_outcome)
                                .by_default(false)
                                .publisher_only()
                                .doc("Answers with the message and `mongodb.outcome`: `inserted` or `existed`."),
                            option("ttl_seconds", &config::ttl_seconds)
                                .at_least(0)
                                .at_most(INT32_MAX)
                                .publisher_only()
                                .doc("An index that removes documents so long after `created_at`."),
                            option("capped_size_bytes", &config::capped_size_bytes)
                                .at_least(1)
                                .publisher_only()
                                .doc("A collection that is missing is made a capped one."),
                            option("find", &config::find)
                                .schema(json_template)
                                .publisher_only()
                                .doc("A template of a filter: answers with the first match."),
                            option("aggregate_query", &config::aggregate_query)
                                .schema(json_template)
                                .publisher_only()
                                .doc("A template of a pipeline: answers with its first result."),
                            option("update", &config::update)
                                .schema(json_template)
                                .publisher_only()
                                .doc("A template of an update: upserts the match of `find`, and answers with it."),
                            option("reply_polling_ms", &config::reply_polling_ms)
                                .by_default(50)
                                .at_least(1)
                                .publisher_only()
                                .doc("How often `COLLECTION_replies` is asked."),
                            option("shared", &config::shared)
                                .by_default(true)
                                .doc("Outputs with the same URL and login have one pool of connections."),
                            option("update_batch_field", &config::update_batch_field)
                                .publisher_only()
                                .doc("Accepted for files of others: each message is one update."),
                            option("meta_collection", &config::meta_collection).doc("Accepted for files of others.")) +
               login_options() + connection_options() + source_options() + request_options();
    }

    // Both throw bad_config.
    void check(std::uint32_t side) const;
    config in_route(const sdk::context& made) const;

    mode reading() const noexcept { return consume.value_or(change_stream ? mode::capture_new : mode::capture_all); }
    bool looks_up() const noexcept { return is_set(find) || is_set(aggregate_query); }
    bool ignores_duplicates() const noexcept {
        return on_duplicate == duplicates::automatic ? format != form::raw || is_set(id_field) : on_duplicate == duplicates::ignore;
    }
    std::string name() const { return database + '.' + collection; }
    static bool is_set(const sdk::json_value& field) noexcept { return !field.is(sdk::json_kind::null); }
};

bool is_collection_name(std::string_view name) noexcept;

}  // namespace mqb::mongodb
