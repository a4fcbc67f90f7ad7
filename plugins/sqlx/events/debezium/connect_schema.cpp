#include "connect_schema.hpp"

#include "changes/event_schemas.hpp"
#include "json/text.hpp"
#include "json/tree.hpp"

namespace mqb::sqlx::events::debezium {

namespace {

using types::connect_schema;
using types::presence;

connect_schema structured_value_schema(const field_type& field, presence use) {
    const bool is_point = field.kind == encoding::postgres_point || field.kind == encoding::mysql_point;
    const bool is_decimal = field.kind == encoding::variable_decimal;
    connect_schema schema("struct", use, field.logical_name, is_point || is_decimal ? 1 : 2);
    if (is_decimal) {
        schema.required("scale", "int32").required("value", "bytes");
        schema.doc = types::string_value("Variable scaled decimal");
    } else if (is_point) {
        schema.required("x", "double").required("y", "double").optional("wkb", "bytes").optional("srid", "int32");
        schema.doc = types::string_value("Geometry (POINT)");
    } else {
        schema.required("wkb", "bytes").optional("srid", "int32");
        schema.add("extensions", types::connect_map(connect_schema("string"), connect_schema("string"), presence::optional));
        schema.doc = types::string_value(field.logical_name.substr(field.logical_name.rfind('.') + 1));
    }
    return schema;
}

void add_column(connect_schema& row, const column_field& field) {
    connect_schema schema = scalar_schema(field.type, true);
    if (field.type.is_array) schema = types::connect_array(std::move(schema));
    schema.is_optional = field.is_optional;
    if (!field.default_value.empty()) schema.default_value = json::read_tree(field.default_value, "the default of a column");
    row.add(json::unquoted(field.name), std::move(schema));
}

connect_schema source_schema(server_kind server) {
    connect_schema schema = changes::common_source_schema(connector_name(server));
    if (server == server_kind::postgres) {
        schema.required("schema", "string").required("table", "string").optional("txId", "int64").optional("lsn", "int64");
        schema.optional("xmin", "int64").optional("origin", "string").optional("origin_lsn", "int64");
    } else {
        schema.optional("table", "string").required("server_id", "int64").optional("gtid", "string").required("file", "string");
        schema.required("pos", "int64").required("row", "int32").optional("thread", "int64").optional("query", "string");
    }
    return schema;
}

}  // namespace

std::string_view connector_name(server_kind server) noexcept {
    constexpr std::string_view names[] = {"postgresql", "mysql", "mariadb"};
    return names[static_cast<std::size_t>(server)];
}

connect_schema scalar_schema(const field_type& field, bool is_optional) {
    const presence use = is_optional ? presence::optional : presence::required;
    if (field.connect_type == "struct") return structured_value_schema(field, use);
    connect_schema schema(field.connect_type, use, field.logical_name, field.logical_name.empty() ? 0 : 1);
    if (field.kind == encoding::vector) schema.items = std::make_shared<connect_schema>("double");
    for (const auto& [name, text] : field.parameters) schema.add_parameter(name, text);
    return schema;
}

connect_schema key_schema(std::string_view topic, std::span<const column_field> fields, std::span<const std::size_t> key) {
    connect_schema schema("struct", presence::required, sdk::join(topic, ".Key"));
    for (const std::size_t index : key) add_column(schema, fields[index]);
    return schema;
}

connect_schema event_schema(std::string_view topic, std::span<const column_field> fields, server_kind server) {
    connect_schema row("struct", presence::optional, sdk::join(topic, ".Value"));
    for (const column_field& field : fields) add_column(row, field);
    connect_schema schema("struct", presence::required, sdk::join(topic, ".Envelope"), 2);
    schema.add("before", row).add("after", row).add("source", source_schema(server));
    schema.add("transaction", changes::transaction_schema()).required("op", "string");
    schema.optional("ts_ms", "int64").optional("ts_us", "int64").optional("ts_ns", "int64");
    return schema;
}

std::string log_message_key_prefix() {
    connect_schema schema("struct", presence::required, "io.debezium.connector.postgresql.MessageKey", 1);
    schema.optional("prefix", "string");
    return types::connect_record_prefix(schema);
}

std::string log_message_prefix(const field_type& content) {
    connect_schema message("struct", presence::required, "io.debezium.connector.postgresql.Message", 1);
    message.optional("prefix", "string").optional("content", content.connect_type);
    connect_schema schema("struct", presence::required, "io.debezium.connector.postgresql.MessageValue", 1);
    schema.required("op", "string").optional("ts_ms", "int64");
    schema.add("source", source_schema(server_kind::postgres)).add("transaction", changes::transaction_schema());
    schema.add("message", std::move(message));
    return types::connect_record_prefix(schema);
}

}  // namespace mqb::sqlx::events::debezium
