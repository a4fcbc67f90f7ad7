#include "event_types.hpp"

#include "connect_schema.hpp"
#include "events/json_text.hpp"
#include "types/connect_types.hpp"
#include "types/notation.hpp"

namespace mqb::sqlx::events::debezium {

namespace {

// changes::captured_type reads these names, also from topics that older versions have written.
std::string encoding_name(const field_type& field) {
    switch (field.kind) {
        case encoding::decimal: return sdk::join("decimal(", field.scale, ')');
        case encoding::variable_decimal: return "decimal";
        case encoding::base64: return "bytes";
        case encoding::hex: return "hex";
        case encoding::postgres_bits:
        case encoding::mysql_bits: return sdk::join("bits(", field.scale, ')');
        case encoding::date: return "date";
        case encoding::time: return sdk::join("time(", field.scale, ')');
        case encoding::duration: return "time(6)";
        case encoding::timestamp: return sdk::join("timestamp(", field.scale, ')');
        case encoding::postgres_point:
        case encoding::postgis_geometry:
        case encoding::mysql_point:
        case encoding::mysql_geometry: return "geometry";
        default: return field.logical_name.ends_with(".Json") ? "json" : "plain";
    }
}

// Adds what the capture knows beyond the Connect schema.
void refine_type(types::field& described, const field_type& field, const column_definition& column) {
    types::value_type& refined = field.is_array ? described.children.front().type : described.type;
    if (field.kind == encoding::base64 || field.kind == encoding::hex) refined.kind = types::type_kind::binary;
    if (field.kind == encoding::hex) refined.form = types::encoding::hex;
    if (field.kind == encoding::timestamp) refined.kind = types::type_kind::local_timestamp;
    const bool is_unsigned_bigint =
        column.declared_type.starts_with("bigint") && column.declared_type.find("unsigned") != std::string::npos;
    if (field.kind == encoding::integer && is_unsigned_bigint) refined.kind = types::type_kind::unsigned_integer;
}

}  // namespace

std::string encodings_of(std::span<const column_field> fields) {
    std::string text = "{";
    for (const column_field& field : fields) {
        separate(text);
        append(text, field.name, ":\"", encoding_name(field.type), field.type.is_array ? "[]" : "", '"');
    }
    return text + '}';
}

std::string event_notation(const table_definition& table, std::span<const column_field> fields, server_kind server, bool has_schema) {
    types::field event = types::field_of(event_schema({}, fields, server));
    std::vector<types::field>& before = event.children[0].children;
    std::vector<types::field>& after = event.children[1].children;
    for (std::size_t i = 0; i < fields.size(); ++i) {
        refine_type(after[i], fields[i].type, table.columns[i]);
        before[i] = after[i];
        // An empty string stands in for a required value that the server does not log.
        const bool has_empty_filler = !table.has_full_old_rows && !fields[i].is_key && fields[i].filler == "\"\"";
        if (has_empty_filler && before[i].type.kind != types::type_kind::binary) before[i].type = {types::type_kind::string};
    }
    return types::notation_of(has_schema ? types::connect_record_of(event) : event);
}

}  // namespace mqb::sqlx::events::debezium
