#include "row_types.hpp"

#include "column_type.hpp"
#include "types/notation.hpp"

#include <algorithm>

namespace mqb::clickhouse {

namespace {

types::value_type logical_scalar(const column_type& type, bool has_iso_times) {
    using logical = types::type_kind;
    switch (type.kind) {
        case type_kind::boolean: return {logical::boolean};
        case type_kind::integer:
            if (type.size != 8 && type.size != 16 && type.size != 32 && type.size != 64)
                return {logical::decimal, static_cast<int>(type.max_digits.size())};
            return {type.is_signed() ? logical::signed_integer : logical::unsigned_integer, type.size};
        case type_kind::decimal: return {logical::decimal, type.size, type.scale};
        case type_kind::floating: return {logical::floating, type.size};
        case type_kind::uuid: return {logical::uuid};
        case type_kind::date: return {logical::date};
        case type_kind::timestamp:
            if (!has_iso_times) return {logical::string};
            return {logical::timestamp, 0, std::max(3, (type.scale + 2) / 3 * 3)};
        case type_kind::tuple:
        case type_kind::json: return {logical::json};
        case type_kind::unchecked:
            if (type.name == "BFloat16") return {logical::floating, 32};
            return {type.name.starts_with("Time") ? logical::string : logical::json};  // a Time can be negative or exceed a day
        default: return {logical::string};
    }
}

void add_unique_member(types::field& object, const std::string& name, types::field member) {
    member.name = name;
    if (object.find(name) == nullptr) object.children.push_back(std::move(member));
}

types::field logical_field(const column_type& type, bool has_iso_times) {
    if (type.kind == type_kind::array) return types::list_of(logical_field(type.children[0], has_iso_times));
    if (type.kind == type_kind::map) {
        types::value_type key = logical_scalar(type.children[0], has_iso_times);
        if (key.kind == types::type_kind::json) key.kind = types::type_kind::string;
        return types::map_of(logical_field(type.children[1], has_iso_times), key);
    }
    if (!type.is_named_tuple()) {
        const types::value_type scalar = logical_scalar(type, has_iso_times);
        return {.type = scalar, .is_required = !type.is_nullable && scalar.kind != types::type_kind::json};
    }
    types::field object = types::object_of({});
    for (std::size_t index = 0; index < type.children.size(); ++index)
        add_unique_member(object, type.labels[index], logical_field(type.children[index], has_iso_times));
    return object;
}

}  // namespace

std::string row_notation(const std::vector<described_column>& columns, bool has_iso_times) {
    types::field row = types::object_of({});
    for (const described_column& column : columns)
        add_unique_member(row, column.name, logical_field(parse_type(column.type, {}), has_iso_times));
    return types::notation_of(row);
}

}  // namespace mqb::clickhouse
