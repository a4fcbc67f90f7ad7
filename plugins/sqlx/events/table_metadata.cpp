#include "table_metadata.hpp"

#include "json_text.hpp"

#include <mqb/base/utf8.hpp>

namespace mqb::sqlx::events {

namespace {

std::string json_strings(const std::vector<std::string>& items) {
    std::string json = "[";
    for (const std::string& item : items) {
        separate(json);
        append_json_string(json, item);
    }
    return json + ']';
}

void append_definition(std::string& to, const column_definition& column) {
    append(to, "{\"name\":", json_string(column.name), ",\"type\":", json_string(column.declared_type));
    append(to, ",\"nullable\":", column.is_nullable);
    if (!column.base_type.empty()) append(to, ",\"base_type\":", json_string(column.base_type));
    if (!column.labels.empty()) append(to, ",\"labels\":", json_strings(column.labels));
    if (!column.default_expression.empty()) append(to, ",\"default\":", json_string(column.default_expression));
    if (!column.collation.empty()) append(to, ",\"collation\":", json_string(column.collation));
    if (column.is_generated) to += ",\"generated\":true";
    append(to, column.facts, '}');
}

void append_definition(std::string& to, const cascading_key& key) {
    append(to, "{\"columns\":", json_strings(key.columns), ",\"schema\":", json_string(key.schema));
    append(to, ",\"table\":", json_string(key.table), ",\"referenced\":", json_strings(key.referenced));
    append(to, ",\"on_update\":", json_string(key.on_update), ",\"on_delete\":", json_string(key.on_delete), '}');
}

void append_definitions(std::string& to, std::string_view member, const auto& definitions) {
    append(to, ",\"", member, "\":[");
    for (const auto& definition : definitions) {
        separate(to);
        append_definition(to, definition);
    }
    to += ']';
}

std::string parents_json(const table_definition& table) {
    std::string json = "[";
    for (const cascading_key& key : table.foreign_keys) {
        separate(json);
        append(json, '[', json_string(key.schema), ',', json_string(key.table), ']');
    }
    return json + ']';
}

}  // namespace

std::string definition_json(server_kind server, const table_definition& table) {
    constexpr std::string_view dialects[] = {"postgres", "mysql", "mariadb"};
    std::vector<std::string> key;
    key.reserve(table.key.size());
    for (const std::size_t index : table.key) key.push_back(table.columns[index].name);
    std::string json = sdk::join("{\"dialect\":\"", dialects[static_cast<std::size_t>(server)], "\",\"key\":", json_strings(key));
    append_definitions(json, "columns", table.columns);
    if (!table.foreign_keys.empty()) append_definitions(json, "foreign_keys", table.foreign_keys);
    return json + table.facts + '}';
}

std::string topic_name(std::string_view name) {
    constexpr std::string_view allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
    constexpr std::size_t max_size = 249;
    std::string topic;
    for (const char character : name) {
        const auto byte = static_cast<unsigned char>(character);
        if (allowed.find(character) != std::string_view::npos)
            topic += character;
        else if (!base::is_utf8_continuation(static_cast<char>(byte)))
            topic += byte >= 0xf0 ? "__" : "_";  // Debezium replaces UTF-16 code units
    }
    return topic.substr(0, max_size);
}

sdk::metadata_block table_metadata(const format_settings& settings, const stream_identity& stream, const table_definition& table) {
    const bool is_partition = !table.root_name.empty();
    const table_id id = is_partition ? table_id{table.root_schema, table.root_name} : table_id{table.schema, table.name};
    sdk::metadata_block metadata;
    metadata.text(keys::schema, id.schema)
        .text(keys::table, id.name)
        .text(keys::topic, topic_name(sdk::join(settings.topic_prefix.value_or(stream.database), '.', table.schema, '.', table.name)));
    if (!stream.source.empty()) metadata.text(keys::source, stream.source);
    if (settings.column_types) metadata.text(keys::columns, definition_json(stream.server, table));
    if (!table.foreign_keys.empty()) metadata.text(keys::parents, parents_json(table));
    if (const auto copy = stream.copies.find(id.text()); copy != stream.copies.end()) metadata.text(mirror_of_key, copy->second);
    return metadata;
}

}  // namespace mqb::sqlx::events
