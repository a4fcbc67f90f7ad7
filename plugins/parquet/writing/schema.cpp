#include "writing/schema.hpp"

#include "types/decimal_scale.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::parquet_format {

namespace {

void check_declaration(const types::field& declared, const std::string& path) {
    const value_type stored = storable_type(declared);
    if (stored.kind == type_kind::null)
        throw sdk::bad_config(path, " must be a type name other than null and unknown, [TYPE] for a list, or {NAME: TYPE} for a struct");
    if (stored.form != declared.type.form) throw sdk::bad_config(path, ": a column has no encoding; declare that in a `types` step");
    if (stored != declared.type)
        throw sdk::bad_config(path, ": write \"decimal(P,S)\" in quotes, with a precision P from 1 to ", max_wide_precision,
                              " and a scale S from 0 to P");
    for (const types::field& child : declared.children)
        check_declaration(child, stored.is_repeated() ? path + "[]" : sdk::join(path, ".", child.name));
}

types::field written_types(const field& column) {
    if (column.was_written_as_null) return {.name = column.name, .type = {type_kind::null}};
    types::field described{.name = column.name, .type = column.type};
    for (const field& child : column.children) {
        const bool is_new = child.origin == type_origin::provisional && !child.was_written_as_null;
        if (!is_new || column.type.is_repeated()) described.children.push_back(written_types(child));
    }
    return described;
}

}  // namespace

value_type storable_type(const types::field& described) {
    value_type type = types::without_negative_scale(described.type);
    if (type.kind == type_kind::unknown || (type.is_nested() && described.children.empty())) return {type_kind::null};
    if (type.kind == type_kind::decimal && (type.width == 0 || type.width > max_wide_precision)) return {type_kind::string};
    if (type.kind != type_kind::time || type.form != types::encoding::utc) type.form = types::encoding::plain;
    return type;
}

value_type storable_key_type(const types::field& key) {
    const value_type type = storable_type(key);
    const bool is_text = type.kind == type_kind::null || type.kind == type_kind::json || type.kind == type_kind::interval;
    return is_text ? value_type{type_kind::string} : type;
}

field column_of(const types::field& described, type_origin origin, int depth) {
    field column{.name = described.name, .type = storable_type(described), .origin = origin};
    column.is_required = described.is_required && origin == type_origin::declared;
    if (column.type.is_nested() && depth == types::max_depth) {
        column.type = {type_kind::json};
        return column;
    }
    for (const types::field& child : described.children) column.children.push_back(column_of(child, origin, depth + 1));
    if (column.type.kind == type_kind::map) {
        column.children.front().type = storable_key_type(described.children.front());
        column.children.front().is_required = true;
    }
    return column;
}

std::string column_list(const std::vector<std::string>& paths) {
    constexpr std::size_t max_shown = 10;
    std::string list = sdk::broker::quoted(paths.front());
    for (std::size_t index = 1; index < std::min(paths.size(), max_shown); ++index)
        list.append(", ").append(sdk::broker::quoted(paths[index]));
    if (paths.size() > max_shown) list += sdk::join(" and ", paths.size() - max_shown, " more");
    return list;
}

std::size_t count_fields(const field& parent) {
    std::size_t count = parent.children.size();
    for (const field& child : parent.children) count += count_fields(child);
    return count;
}

bool has_same_layout(const field& left, const field& right) {
    return left.name == right.name && left.type == right.type && std::ranges::equal(left.children, right.children, has_same_layout);
}

field parse_schema(const sdk::json_value& notation, type_origin origin) try {
    types::field described;
    if (!notation.members.empty()) described = types::parse_notation(notation, "schema");
    if (described.type.kind != type_kind::object) throw sdk::bad_config("schema must map column names to types, as in {id: int64}");
    if (origin == type_origin::declared) check_declaration(described, "schema");
    field schema = column_of(described, origin);
    if (count_fields(schema) > max_fields) throw sdk::bad_config("schema has more than ", max_fields, " fields");
    return schema;
} catch (const types::type_error& error) { throw sdk::bad_config(error.what()); }

std::string schema_notation(const field& schema) { return types::notation_of(written_types(schema)); }

}  // namespace mqb::parquet_format
