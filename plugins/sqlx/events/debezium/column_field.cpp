#include "column_field.hpp"

#include "changes/placeholder.hpp"
#include "events/json_text.hpp"
#include "value_writer.hpp"

namespace mqb::sqlx::events::debezium {

namespace {

constexpr std::string_view unavailable = changes::placeholder;

bool is_uuid(const field_type& field) noexcept { return field.logical_name.ends_with(".Uuid"); }

// Empty if the text is not a value of the type.
std::string encoded_constant(const field_type& field, std::string_view text) {
    std::string json;
    value_writer(true).append_value(json, field, {type::text, text});
    return json;
}

std::string zero_of(const field_type& field) {
    if (field.is_array) return "[]";
    switch (field.kind) {
        case encoding::boolean:
        case encoding::real:
        case encoding::decimal:
        case encoding::variable_decimal:
        case encoding::decimal_string: return encoded_constant(field, field.is_money ? "0.00" : "0");
        case encoding::zoned_time: return json_string("00:00:00Z");
        case encoding::zoned_timestamp: return json_string("1970-01-01T00:00:00Z");
        case encoding::interval: return encoded_constant(field, "00:00:00");
        case encoding::hstore: return json_string("{}");
        case encoding::vector: return "[]";
        case encoding::postgres_point:
        case encoding::mysql_point: return encoded_constant({encoding::postgres_point}, "(0,0)");
        case encoding::postgis_geometry:
        case encoding::mysql_geometry: return encoded_constant({encoding::postgis_geometry}, "010700000000000000");  // an empty collection
        default: return field.connect_type.starts_with("int") ? "0" : "\"\"";
    }
}

// Debezium declares a zero where the server computes the default.
std::string computed_default(const field_type& field, const column_definition& column, server_kind server) {
    if (server != server_kind::postgres) {
        const bool has_default = field.kind == encoding::timestamp || (field.kind == encoding::zoned_timestamp && !column.is_nullable);
        return has_default ? zero_of(field) : "";
    }
    if (is_uuid(field)) return json_string("00000000-0000-0000-0000-000000000000");
    if (field.logical_name.ends_with(".Json")) return json_string("{}");
    return field.kind == encoding::zoned_timestamp ? encoded_constant(field, "1970-01-01") : zero_of(field);
}

std::string default_of(const field_type& field, const column_definition& column, server_kind server) {
    const bool is_binary = field.kind == encoding::base64 || field.kind == encoding::hex;
    const bool is_composite = field.is_array || field.connect_type == "struct" || field.connect_type == "array";
    if (is_binary || is_composite || column.is_generated) return {};
    if (column.default_value) return encoded_constant(field, column.default_value.value());
    if (field.kind == encoding::boolean && column.default_expression.starts_with("b'"))
        return sdk::join(column.default_expression == "b'1'");
    if (column.default_expression.empty() || column.default_expression.starts_with("NULL")) return {};
    return computed_default(field, column, server);
}

std::string placeholder_of(const field_type& field) {
    std::string json;
    if (field.is_array && field.kind == encoding::integer) {
        for (const std::uint8_t code : sdk::bytes_of(unavailable)) append(json, json.empty() ? "" : ",", code);
    } else if (is_uuid(field)) {
        json = json_string("b68a35a7-17ad-35b3-af2a-ae46edb4545a");  // the name-based UUID of the placeholder
    } else if (field.kind == encoding::hstore) {
        json = json_string(sdk::join("{\"", unavailable, "\":\"", unavailable, "\"}"));
    } else if (field.connect_type == "string") {
        json = json_string(unavailable);
    } else if (field.kind == encoding::base64) {
        append_base64_string(json, unavailable);
    } else {
        return {};
    }
    return field.is_array ? sdk::join('[', json, ']') : json;
}

}  // namespace

column_field::column_field(const column_definition& column, server_kind server, const format_settings& settings)
    : type(field_type_of(column, server, settings)), name(json_string(column.name)), default_value(default_of(type, column, server)),
      filler("null"), placeholder(placeholder_of(type)), is_optional(column.is_nullable) {
    if (!is_optional) filler = default_value.empty() ? zero_of(type) : default_value;
}

}  // namespace mqb::sqlx::events::debezium
