#include "source_table.hpp"

#include "changes/field_type.hpp"
#include "json/document.hpp"

#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::clickhouse::mirroring {

namespace {

using logical = types::type_kind;

// PostgreSQL allows a scale below zero or above the precision.
types::value_type declared_decimal(const changes::sql_type& type) {
    constexpr int max_modifier = 2000;
    if (!type.precision) return {logical::decimal};
    const int scale = std::clamp(type.scale.value_or(0), -max_modifier, max_modifier);
    const int whole_digits = std::max(std::clamp(type.precision.value(), 0, max_modifier) - scale, 0);
    return {logical::decimal, whole_digits + std::max(scale, 0), std::max(scale, 0)};
}

types::value_type logical_type_of(std::string_view declared, bool is_mysql) {
    using named_type = std::pair<std::string_view, types::value_type>;
    static constexpr named_type known_types[] = {{"tinyint", {logical::signed_integer, 8}},
                                                 {"smallint", {logical::signed_integer, 16}},
                                                 {"mediumint", {logical::signed_integer, 32}},
                                                 {"int", {logical::signed_integer, 32}},
                                                 {"integer", {logical::signed_integer, 32}},
                                                 {"bigint", {logical::signed_integer, 64}},
                                                 {"year", {logical::signed_integer, 16}},
                                                 {"oid", {logical::unsigned_integer, 32}},
                                                 {"real", {logical::floating, 32}},
                                                 {"float", {logical::floating, 32}},
                                                 {"double", {logical::floating, 64}},
                                                 {"boolean", {logical::boolean}},
                                                 {"timestamp", {logical::timestamp, 0, 6}},
                                                 {"datetime", {logical::timestamp, 0, 6}},
                                                 {"date", {logical::date}},
                                                 {"uuid", {logical::uuid}},
                                                 {"json", {logical::json}},
                                                 {"jsonb", {logical::json}},
                                                 {"bytea", {logical::binary}}};
    const changes::sql_type type(declared);
    if (type.is_array) return {logical::string};
    if (type.name == "numeric" || type.name == "decimal") return declared_decimal(type);
    if (is_mysql && (type.name.ends_with("blob") || type.name.ends_with("binary"))) return {logical::binary};
    const auto* const known = std::ranges::find(known_types, type.name, &named_type::first);
    if (known == std::end(known_types)) return {logical::string};
    if (known->second.is_integer() && type.is_unsigned) return {logical::unsigned_integer, known->second.width};
    return known->second;
}

void add_source_column(source_table& table, std::string_view name, std::string_view type, bool is_mysql) {
    table.row.children.push_back({std::string(name), logical_type_of(type, is_mysql)});
    table.sql_types.emplace_back(type);
}

std::vector<std::string> strings_in(const json::node& array) {
    std::vector<std::string> strings;
    strings.reserve(array.size());
    for (const json::node& element : array) strings.emplace_back(element.text);
    return strings;
}

bool changes_children(const json::node& action) { return action.text == "CASCADE" || action.text.starts_with("SET "); }

}  // namespace

source_table source_table::parse(std::string_view definition) {
    json::document parsed({.max_values = 100'000});
    const json::node root = parsed.read(definition, "the metadata cdc.columns");
    if (!root["columns"].is_array()) throw sdk::rejected("the metadata cdc.columns lists no columns");
    const bool is_mysql = root["dialect"].text != "postgres";
    source_table table;
    for (const json::node& column : root["columns"])
        add_source_column(table, column["name"].text, column[column["base_type"].exists() ? "base_type" : "type"].text, is_mysql);
    table.key = strings_in(root["key"]);
    for (const json::node& entry : root["foreign_keys"]) {
        cascade link{std::string(entry["schema"].text), std::string(entry["table"].text), strings_in(entry["referenced"]),
                     changes_children(entry["on_delete"]), changes_children(entry["on_update"])};
        if (is_mysql && (link.on_delete || link.on_update)) table.cascades.push_back(std::move(link));
    }
    return table;
}

source_table source_table::from_connect_schema(std::span<const changes::column> columns) {
    source_table table;
    for (const changes::column& column : columns) add_source_column(table, column.name, column.type, false);
    return table;
}

}  // namespace mqb::clickhouse::mirroring
