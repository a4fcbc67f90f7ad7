#include "catalog_facts.hpp"

#include "json_text.hpp"

namespace mqb::sqlx::events {

namespace {

// Rows with the same name form one object. `detail` turns the second cell into a member of it.
void append_column_groups(std::string& json, std::string_view member, const text_rows& rows, const auto& detail) {
    append(json, ",\"", member, "\":[");
    for (auto row = rows.begin(); row != rows.end();) {
        const std::string& name = row->at(0);
        separate(json);
        append(json, "{\"name\":", json_string(name), ',', detail(row->at(1)), ",\"columns\":[");
        for (; row != rows.end() && row->at(0) == name; ++row) {
            separate(json);
            append_json_string(json, row->at(2));
        }
        json += "]}";
    }
    json += ']';
}

}  // namespace

void add_origins(connection& source, const std::string& origin, std::span<mirror::table_report> tables) {
    mirrored_copies copies = read_mirrored_copies(source);
    for (mirror::table_report& table : tables) {
        table.origin = origin;
        table.mirror_of = copies[table_id{table.schema, table.table}.text()];
    }
}

void add_indexes(table_definition& table, const text_rows& rows) {
    append_column_groups(table.facts, "indexes", rows, [](const std::string& unique) { return sdk::join("\"unique\":", unique == "YES"); });
}

void add_references(table_definition& table, const text_rows& rows) {
    append_column_groups(table.facts, "references", rows, [](const std::string& parent) { return "\"table\":" + json_string(parent); });
}

void add_next_values(table_definition& table, const text_rows& rows) {
    for (column_definition& column : table.columns) {
        const auto found = std::ranges::find_if(rows, [&](const auto& row) { return row.at(0) == column.name; });
        if (found != rows.end()) append(column.facts, ",\"next_value\":", json_string(found->at(1)));
    }
}

}  // namespace mqb::sqlx::events
