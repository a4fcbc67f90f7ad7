#include "debezium_format.hpp"

#include "extended_json.hpp"
#include "java_json.hpp"

namespace mqb::mongodb {

namespace {

std::string connect_field(std::string_view name, std::string_view type, bool is_optional, std::string_view more = {}) {
    return sdk::join(R"({"type":")", type, R"(","optional":)", is_optional, more, R"(,"field":")", name, "\"}");
}

std::string connect_struct(std::initializer_list<std::string> fields, bool is_optional, std::string_view name, std::string_view more = {}) {
    std::string list;
    for (const std::string& field : fields) list.append(list.empty() ? "" : ",").append(field);
    return sdk::join(R"({"type":"struct","fields":[)", list, R"(],"optional":)", is_optional, R"(,"name":")", name, '"', more, '}');
}

std::string connect_array(std::string_view name, std::string_view items) {
    return sdk::join(R"({"type":"array","items":)", items, R"(,"optional":true,"field":")", name, "\"}");
}

std::string connect_json(std::string_view name) {
    return connect_field(name, "string", true, R"(,"name":"io.debezium.data.Json","version":1)");
}

std::string event_source_schema() {
    constexpr std::string_view snapshot_enum =
        R"(,"name":"io.debezium.data.Enum","version":1,"parameters":{"allowed":)"
        R"("true,first,first_in_data_collection,last_in_data_collection,last,false,incremental"},"default":"false")";
    return connect_struct(
        {
            connect_field("version", "string", false),
            connect_field("connector", "string", false),
            connect_field("name", "string", false),
            connect_field("ts_ms", "int64", false),
            connect_field("snapshot", "string", true, snapshot_enum),
            connect_field("db", "string", false),
            connect_field("sequence", "string", true),
            connect_field("ts_us", "int64", true),
            connect_field("ts_ns", "int64", true),
            connect_field("collection", "string", false),
            connect_field("ord", "int32", false),
            connect_field("lsid", "string", true),
            connect_field("txnNumber", "int64", true),
            connect_field("wallTime", "int64", true),
        },
        false, "io.debezium.connector.mongo.Source", R"(,"version":1,"field":"source")");
}

std::string event_schema(const std::string& topic) {
    const std::string truncation = connect_struct({connect_field("field", "string", false), connect_field("size", "int32", false)}, false,
                                                  "io.debezium.connector.mongodb.changestream.truncatedarray", R"(,"version":1)");
    const std::string update =
        connect_struct({connect_array("removedFields", R"({"type":"string","optional":false})"), connect_json("updatedFields"),
                        connect_array("truncatedArrays", truncation)},
                       true, "io.debezium.connector.mongodb.changestream.updatedescription", R"(,"version":1,"field":"updateDescription")");
    const std::string transaction = connect_struct({connect_field("id", "string", false), connect_field("total_order", "int64", false),
                                                    connect_field("data_collection_order", "int64", false)},
                                                   true, "event.block", R"(,"version":1,"field":"transaction")");
    return connect_struct({connect_json("before"), connect_json("after"), update, event_source_schema(),
                           connect_field("op", "string", true), connect_field("ts_ms", "int64", true), transaction},
                          false, topic + ".Envelope");
}

// Each UTF-16 unit that Kafka does not allow becomes an underscore.
std::string kafka_topic_name(std::string_view name) {
    std::string topic;
    for (const std::uint8_t byte : sdk::bytes_of(name)) {
        if (byte < 0x80 && (std::isalnum(byte) != 0 || byte == '.' || byte == '-'))
            topic += static_cast<char>(byte);
        else if ((byte & 0xc0) != 0x80)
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
      topic_(kafka_topic_name(sdk::join(prefix_, '.', settings.name()))),
      key_schema_(connect_struct({connect_field("id", "string", false)}, false, topic_ + ".Key")), value_schema_(event_schema(topic_)) {
    sdk::message_id run{};
    sdk::make_uuid(run.data());
    run_id_ = broker::hex_of(run.data());
    for (const std::size_t offset : {8U, 13U, 18U, 23U}) run_id_.insert(offset, 1, '-');
}

std::string debezium_format::record_of(const std::string& schema, const document& payload) const {
    const std::string json = json_of(payload, json_style::relaxed);
    return config_.connect_schema ? sdk::join(R"({"schema":)", schema, R"(,"payload":)", json, '}') : json;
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
    payload_ = record_of(value_schema_, envelope);
    head.text(broker::keys::key, record_of(key_schema_, {{"id", java_json(body["_id"], java_style::key)}}));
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
