#include "connect_schema.hpp"

#include "events/json_text.hpp"

namespace mqb::sqlx::events::debezium {

namespace {

// The builder of a struct's schema. A schema is passed around as the members of its object, without the braces.
class struct_schema {
public:
    struct_schema& add(std::string_view json_name, std::string_view schema) {
        separate(text_);
        append(text_, '{', schema, ",\"field\":", json_name, '}');
        return *this;
    }
    struct_schema& nested(std::string_view name, std::string_view schema) { return add(json_string(name), schema); }
    struct_schema& required(std::string_view name, std::string_view kind) {
        return nested(name, sdk::join(R"("type":")", kind, R"(","optional":false)"));
    }
    struct_schema& optional(std::string_view name, std::string_view kind) {
        return nested(name, sdk::join(R"("type":")", kind, R"(","optional":true)"));
    }

    std::string finish(bool is_optional, std::string_view name, int version = 0, std::string_view doc = {}) const {
        std::string schema = sdk::join(text_, "],\"optional\":", is_optional, ",\"name\":", json_string(name));
        if (version != 0) append(schema, ",\"version\":", version);
        if (!doc.empty()) append(schema, ",\"doc\":", json_string(doc));
        return schema;
    }

private:
    std::string text_ = R"("type":"struct","fields":[)";
};

std::string structured_value_schema(const field_type& field, bool is_optional) {
    struct_schema schema;
    if (field.kind == encoding::variable_decimal) {
        schema.required("scale", "int32").required("value", "bytes");
        return schema.finish(is_optional, field.logical_name, 1, "Variable scaled decimal");
    }
    if (field.kind == encoding::postgres_point || field.kind == encoding::mysql_point) {
        schema.required("x", "double").required("y", "double").optional("wkb", "bytes").optional("srid", "int32");
        return schema.finish(is_optional, field.logical_name, 1, "Geometry (POINT)");
    }
    constexpr std::string_view text = R"({"type":"string","optional":false})";
    schema.required("wkb", "bytes").optional("srid", "int32");
    schema.nested("extensions", sdk::join(R"("type":"map","keys":)", text, R"(,"values":)", text, R"(,"optional":true)"));
    return schema.finish(is_optional, field.logical_name, 2, field.logical_name.substr(field.logical_name.rfind('.') + 1));
}

std::string scalar_schema(const field_type& field, bool is_optional) {
    if (field.connect_type == "struct") return structured_value_schema(field, is_optional);
    std::string schema = "\"type\":" + json_string(field.connect_type);
    if (field.kind == encoding::vector) schema += R"(,"items":{"type":"double","optional":false})";
    append(schema, ",\"optional\":", is_optional);
    if (!field.logical_name.empty()) append(schema, ",\"name\":", json_string(field.logical_name), ",\"version\":1");
    if (!field.parameters.empty()) append(schema, ",\"parameters\":{", field.parameters, '}');
    return schema;
}

std::string column_schema(const column_field& field) {
    if (field.type.is_array)
        return sdk::join(R"("type":"array","items":{)", scalar_schema(field.type, true), R"(},"optional":)", field.is_optional);
    std::string schema = scalar_schema(field.type, field.is_optional);
    if (!field.default_value.empty()) append(schema, ",\"default\":", field.default_value);
    return schema;
}

std::string source_schema(server_kind server) {
    const field_type snapshot{
        .logical_name = "io.debezium.data.Enum",
        .parameters = R"("allowed":"true,first,first_in_data_collection,last_in_data_collection,last,false,incremental")"};
    struct_schema schema;
    schema.required("version", "string").required("connector", "string").required("name", "string").required("ts_ms", "int64");
    schema.nested("snapshot", scalar_schema(snapshot, true) + R"(,"default":"false")");
    schema.required("db", "string").optional("sequence", "string").optional("ts_us", "int64").optional("ts_ns", "int64");
    if (server == server_kind::postgres) {
        schema.required("schema", "string").required("table", "string").optional("txId", "int64").optional("lsn", "int64");
        schema.optional("xmin", "int64").optional("origin", "string").optional("origin_lsn", "int64");
    } else {
        schema.optional("table", "string").required("server_id", "int64").optional("gtid", "string").required("file", "string");
        schema.required("pos", "int64").required("row", "int32").optional("thread", "int64").optional("query", "string");
    }
    return schema.finish(false, sdk::join("io.debezium.connector.", connector_name(server), ".Source"), 1);
}

std::string transaction_schema() {
    struct_schema schema;
    schema.required("id", "string").required("total_order", "int64").required("data_collection_order", "int64");
    return schema.finish(true, "event.block", 1);
}

std::string payload_prefix(std::string_view schema) { return sdk::join("{\"schema\":{", schema, "},\"payload\":"); }

}  // namespace

std::string_view connector_name(server_kind server) noexcept {
    constexpr std::string_view names[] = {"postgresql", "mysql", "mariadb"};
    return names[static_cast<std::size_t>(server)];
}

std::string key_prefix(std::string_view topic, std::span<const column_field> fields, std::span<const std::size_t> key) {
    struct_schema schema;
    for (const std::size_t index : key) schema.add(fields[index].name, column_schema(fields[index]));
    return payload_prefix(schema.finish(false, sdk::join(topic, ".Key")));
}

std::string event_prefix(std::string_view topic, std::span<const column_field> fields, server_kind server) {
    struct_schema row;
    for (const column_field& field : fields) row.add(field.name, column_schema(field));
    const std::string image = row.finish(true, sdk::join(topic, ".Value"));
    struct_schema schema;
    schema.nested("before", image).nested("after", image).nested("source", source_schema(server));
    schema.nested("transaction", transaction_schema()).required("op", "string");
    schema.optional("ts_ms", "int64").optional("ts_us", "int64").optional("ts_ns", "int64");
    return payload_prefix(schema.finish(false, sdk::join(topic, ".Envelope"), 2));
}

std::string log_message_key_prefix() {
    return payload_prefix(struct_schema().optional("prefix", "string").finish(false, "io.debezium.connector.postgresql.MessageKey", 1));
}

std::string log_message_prefix(const field_type& content) {
    struct_schema message;
    message.optional("prefix", "string").optional("content", content.connect_type);
    struct_schema schema;
    schema.required("op", "string").optional("ts_ms", "int64");
    schema.nested("source", source_schema(server_kind::postgres)).nested("transaction", transaction_schema());
    schema.nested("message", message.finish(false, "io.debezium.connector.postgresql.Message", 1));
    return payload_prefix(schema.finish(false, "io.debezium.connector.postgresql.MessageValue", 1));
}

}  // namespace mqb::sqlx::events::debezium
