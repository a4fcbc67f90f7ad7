#include "writing/schema.hpp"

#include <mqb/base/text.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::parquet_format {

namespace {

constexpr named_type scalar_types[] = {
    {"boolean", {type_kind::boolean}},
    {"int8", {type_kind::signed_integer, 8}},
    {"int16", {type_kind::signed_integer, 16}},
    {"int32", {type_kind::signed_integer, 32}},
    {"int64", {type_kind::signed_integer, 64}},
    {"uint8", {type_kind::unsigned_integer, 8}},
    {"uint16", {type_kind::unsigned_integer, 16}},
    {"uint32", {type_kind::unsigned_integer, 32}},
    {"uint64", {type_kind::unsigned_integer, 64}},
    {"float", {type_kind::float32}},
    {"double", {type_kind::float64}},
    {"string", {type_kind::string}},
    {"json", {type_kind::json}},
    {"binary", {type_kind::binary}},
    {"uuid", {type_kind::uuid}},
    {"date", {type_kind::date}},
    {"time", {type_kind::time, 0, 6}},
    {"timestamp(ms)", {type_kind::timestamp, 0, 3}},
    {"timestamp(us)", {type_kind::timestamp, 0, 6}},
    {"timestamp(ns)", {type_kind::timestamp, 0, 9}},
    {"timestamp", {type_kind::timestamp, 0, 6}},
    {"local_timestamp(ms)", {type_kind::local_timestamp, 0, 3}},
    {"local_timestamp(us)", {type_kind::local_timestamp, 0, 6}},
    {"local_timestamp(ns)", {type_kind::local_timestamp, 0, 9}},
    {"local_timestamp", {type_kind::local_timestamp, 0, 6}},
};

// The only key of an object that stands for a map.
constexpr std::string_view any_key = "*";

std::string normalized_type_name(std::string_view text) {
    std::string name = base::lower_case(text);
    std::erase(name, ' ');
    return name;
}

column_type parse_decimal_type(std::string_view name, const std::string& path) {
    column_type type{type_kind::decimal};
    std::from_chars(name.substr(name.find('(') + 1).begin(), name.end(), type.width);
    std::from_chars(name.substr(name.find(',') + 1).begin(), name.end(), type.scale);
    const bool is_in_range = type.width >= 1 && type.width <= max_precision && type.scale >= 0 && type.scale <= type.width;
    if (is_in_range && type.name() == name) return type;
    throw sdk::bad_config(path, ": write \"decimal(P,S)\" in quotes, with a precision P from 1 to 38 and a scale S from 0 to P");
}

column_type parse_scalar_type(std::string_view name, const std::string& path) {
    if (name.starts_with("decimal")) return parse_decimal_type(name, path);
    const auto* const found = std::ranges::find(scalar_types, name, &named_type::name);
    if (found != std::end(scalar_types)) return found->type;
    std::string names;
    for (const named_type& type : scalar_types) names.append(type.name).append(", ");
    throw sdk::bad_config(path, ": unknown type \"", name, "\"; use ", names, "decimal(P,S), [TYPE] or {NAME: TYPE}");
}

field parse_field(const sdk::json_value& notation, type_origin origin, const std::string& path, int depth) {
    if (depth > max_field_depth) throw sdk::bad_config(path, " is nested more than ", max_field_depth, " levels deep; use the type json");
    field column{.origin = origin};
    if (notation.is(sdk::json_kind::text)) {
        constexpr std::string_view not_null = "notnull";
        std::string name = normalized_type_name(notation.text);
        column.is_required = name.ends_with(not_null);
        if (column.is_required) name.resize(name.size() - not_null.size());
        if (origin == type_origin::written && name == "null") return column;
        column.type = parse_scalar_type(name, path);
        return column;
    }
    if (notation.items.size() == 1) return list_of(parse_field(notation.items.front(), origin, path + "[]", depth + 1));
    if (notation.members.empty()) throw sdk::bad_config(path, " must be a type name, [TYPE] for a list, or {NAME: TYPE} for a struct");
    column.type.kind = type_kind::object;
    for (const sdk::json_member& member : notation.members) {
        column.children.push_back(parse_field(member.value, origin, path + "." + member.name, depth + 1));
        column.children.back().name = member.name.starts_with('\\') ? member.name.substr(1) : member.name;
    }
    const bool is_map = notation.members.size() == 1 && notation.members.front().name == any_key;
    return is_map ? map_of(std::move(column.children.front())) : column;
}

}  // namespace

std::span<const named_type> named_types() { return scalar_types; }

std::string column_type::name() const {
    switch (kind) {
        case type_kind::unknown: return "null";
        case type_kind::decimal: return sdk::join("decimal(", width, ",", scale, ")");
        case type_kind::object: return "struct";
        case type_kind::list: return "list";
        case type_kind::map: return "map";
        default: return std::string(std::ranges::find(scalar_types, *this, &named_type::type)->name);
    }
}

field list_of(field element) {
    field list{.type = {type_kind::list}, .origin = element.origin};
    element.name = "element";
    list.children.push_back(std::move(element));
    return list;
}

field map_of(field value) {
    field map{.type = {type_kind::map}, .origin = value.origin};
    map.children.push_back({.name = "key", .type = {type_kind::string}, .origin = value.origin, .is_required = true});
    value.name = "value";
    map.children.push_back(std::move(value));
    return map;
}

std::size_t count_fields(const field& parent) {
    std::size_t count = parent.children.size();
    for (const field& child : parent.children) count += count_fields(child);
    return count;
}

bool has_same_layout(const field& left, const field& right) {
    return left.name == right.name && left.type == right.type && std::ranges::equal(left.children, right.children, has_same_layout);
}

field parse_schema(const sdk::json_value& notation, type_origin origin) {
    field schema;
    if (!notation.members.empty()) schema = parse_field(notation, origin, "schema", 0);
    if (schema.type.kind != type_kind::object) throw sdk::bad_config("schema must map column names to types, as in {id: int64}");
    if (count_fields(schema) > max_fields) throw sdk::bad_config("schema has more than ", max_fields, " fields");
    return schema;
}

std::string schema_notation(const field& schema) {
    if (schema.was_written_as_null) return "\"null\"";
    if (schema.type.kind == type_kind::list) return sdk::join("[", schema_notation(schema.children.back()), "]");
    if (schema.type.kind == type_kind::map) return sdk::join("{\"", any_key, "\":", schema_notation(schema.children.back()), "}");
    if (schema.type.kind != type_kind::object) return sdk::join("\"", schema.type.name(), "\"");
    std::string notation = "{";
    for (const field& member : schema.children) {
        if (member.origin == type_origin::provisional && !member.was_written_as_null) continue;
        if (notation.size() > 1) notation += ',';
        const bool needs_escape = member.name == any_key || member.name.starts_with('\\');
        sdk::append_json_text(notation, sdk::join(needs_escape ? "\\" : "", member.name));
        notation += ':';
        notation += schema_notation(member);
    }
    return notation + '}';
}

}  // namespace mqb::parquet_format
