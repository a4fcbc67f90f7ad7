#include "debezium_format.hpp"

#include "changes/event_schemas.hpp"
#include "extended_json.hpp"
#include "java_json.hpp"

#include <mqb/base/utf8.hpp>

namespace mqb::mongodb {

namespace {

using types::connect_schema;
using types::presence;

connect_schema document_schema() { return connect_schema("string", presence::optional, "io.debezium.data.Json", 1); }

connect_schema update_schema() {
    connect_schema truncation("struct", presence::required, "io.debezium.connector.mongodb.changestream.truncatedarray", 1);
    truncation.required("field", "string").required("size", "int32");
    connect_schema update("struct", presence::optional, "io.debezium.connector.mongodb.changestream.updatedescription", 1);
    update.add("removedFields", types::connect_array(connect_schema("string"), presence::optional));
    update.add("updatedFields", document_schema());
    update.add("truncatedArrays", types::connect_array(std::move(truncation), presence::optional));
    return update;
}

std::string event_prefix(const std::string& topic) {
    connect_schema source = changes::common_source_schema("mongo");
    source.required("collection", "string").required("ord", "int32");
    source.optional("lsid", "string").optional("txnNumber", "int64").optional("wallTime", "int64");
    connect_schema event("struct", presence::required, topic + ".Envelope");
    event.add("before", document_schema()).add("after", document_schema()).add("updateDescription", update_schema());
    event.add("source", std::move(source)).optional("op", "string").optional("ts_ms", "int64");
    event.add("transaction", changes::transaction_schema());
    return types::connect_record_prefix(event);
}

std::string event_key_prefix(const std::string& topic) {
    connect_schema key("struct", presence::required, topic + ".Key");
    key.required("id", "string");
    return types::connect_record_prefix(key);
}

// Each UTF-16 unit that Kafka does not allow becomes an underscore.
std::string kafka_topic_name(std::string_view name) {
    std::string topic;
    for (const std::uint8_t byte : sdk::bytes_of(name)) {
        if (byte < 0x80 && (std::isalnum(byte) != 0 || byte == '.' || byte == '-'))
            topic += static_cast<char>(byte);
        else if (!base::is_utf8_continuation(static_cast<char>(byte)))
            topic += byte >= 0xf0 ? "__" : "_";
    }
    return topic;
}

value null_unless(bool is_present, value content) noexcept { return is_present ? content : value(nullptr); }

document update_description(value update) {
    if (!update.exists()) return {};
    document truncations = document::array();
    update["truncatedArrays"].each([&](std::string_view, value array) {
        truncations.push(document{{"field", array["field"]}, {"size", array["newSize"]}});
    });
    return {{"removedFields", null_unless(update["removedFields.0"].exists(), update["removedFields"])},
            {"updatedFields", java_json(update["updatedFields"], java_style::updated_fields)},
            {"truncatedArrays", null_unless(!truncations.is_empty(), truncations)}};
}

std::string_view operation_code(std::string_view type) noexcept {
    if (type.empty()) return "r";
    if (type == "insert") return "c";
    return type == "delete" ? "d" : "u";
}

}  // namespace

debezium_format::debezium_format(sdk::host_ref host, const config& settings)
    : host_(host), config_(settings), prefix_(settings.topic_prefix.value_or(settings.database)),
      topic_(kafka_topic_name(sdk::join(prefix_, '.', settings.name()))), key_prefix_(event_key_prefix(topic_)),
      value_prefix_(event_prefix(topic_)) {
    sdk::message_id run{};
    sdk::make_uuid(run.data());
    run_id_ = broker::hex_of(run.data());
    for (const std::size_t offset : {8U, 13U, 18U, 23U}) run_id_.insert(offset, 1, '-');
}

std::string debezium_format::record_of(const std::string& prefix, const document& payload) const {
    const std::string json = json_of(payload, json_style::relaxed);
    return config_.connect_schema ? sdk::join(prefix, json, '}') : json;
}

document debezium_format::source_of(value event, std::int64_t now_ms) const {
    const std::int64_t cluster_time = event["clusterTime"].number();
    const bool has_wall_time = event["wallTime"].is(BSON_TYPE_DATE_TIME);
    std::int64_t ms = event.exists() ? (cluster_time >> 32) * 1000 : now_ms;
    if (has_wall_time) ms = event["wallTime"].raw().value.v_datetime;
    const std::string session = event["lsid"].exists() ? java_json(event["lsid"], java_style::whole_document) : "";
    return {
        {"version", "mqbridge"},
        {"connector", "mongodb"},
        {"name", prefix_},
        {"ts_ms", ms},
        {"snapshot", event.exists() ? "false" : "true"},
        {"db", config_.database},
        {"sequence", nullptr},
        {"ts_us", ms * 1000},
        {"ts_ns", ms * 1'000'000},
        {"collection", config_.collection},
        {"ord", event.exists() ? static_cast<std::int32_t>(cluster_time) : -1},
        {"lsid", null_unless(!session.empty(), session)},
        {"txnNumber", null_unless(event["txnNumber"].exists(), event["txnNumber"])},
        {"wallTime", null_unless(has_wall_time, ms)},
    };
}

std::string_view debezium_format::write(broker::arrival& head, value body, value event) {
    const std::string_view code = operation_code(event["operationType"].bytes());
    const std::int64_t now_ms = sdk::time_point::from_ns(static_cast<std::int64_t>(host_.wall())).ms();
    const document update = update_description(event["updateDescription"]);
    const document envelope{
        {"before", nullptr},
        {"after", null_unless(code != "d", java_json(body, java_style::whole_document))},
        {"updateDescription", null_unless(!update.is_empty(), update)},
        {"source", source_of(event, now_ms)},
        {"op", code},
        {"ts_ms", now_ms},
        {"transaction", nullptr},
    };
    payload_ = record_of(value_prefix_, envelope);
    head.text(broker::keys::key, record_of(key_prefix_, {{"id", java_json(body["_id"], java_style::key)}}));
    head.text("cdc.schema", config_.database);
    head.text("cdc.table", config_.collection);
    head.text("cdc.topic", topic_);
    head.text("__debezium.context.connectorLogicalName", prefix_);
    head.text("__debezium.context.taskId", "0");
    head.text("__debezium.context.connectorName", "mongodb");
    head.text("__debezium.context.runId", run_id_);
    return payload_;
}

}  // namespace mqb::mongodb
