#include "writing/file_schema.hpp"

#include "writing/column_buffer.hpp"

namespace mqb::parquet_format {

namespace {

using parquet::LogicalType;
using parquet::Repetition;
using parquet::schema::GroupNode;
using parquet::schema::Node;
using parquet::schema::PrimitiveNode;

parquet::Type::type physical_type_of(const column_type& type) {
    switch (storage_of(type)) {
        case storage::boolean: return parquet::Type::BOOLEAN;
        case storage::int32: return parquet::Type::INT32;
        case storage::int64: return parquet::Type::INT64;
        case storage::float32: return parquet::Type::FLOAT;
        case storage::float64: return parquet::Type::DOUBLE;
        case storage::bytes16: return parquet::Type::FIXED_LEN_BYTE_ARRAY;
        default: return parquet::Type::BYTE_ARRAY;
    }
}

LogicalType::TimeUnit::unit time_unit_of(const column_type& type) {
    if (type.scale == 3) return LogicalType::TimeUnit::MILLIS;
    return type.scale == 6 ? LogicalType::TimeUnit::MICROS : LogicalType::TimeUnit::NANOS;
}

std::shared_ptr<const LogicalType> logical_type_of(const column_type& type) {
    switch (type.kind) {
        case type_kind::signed_integer: return LogicalType::Int(type.width, true);
        case type_kind::unsigned_integer: return LogicalType::Int(type.width, false);
        case type_kind::decimal: return LogicalType::Decimal(type.width, type.scale);
        case type_kind::string: return LogicalType::String();
        case type_kind::unknown: return LogicalType::Null();
        case type_kind::object:  // without members, which a Parquet group needs
        case type_kind::json: return LogicalType::JSON();
        case type_kind::uuid: return LogicalType::UUID();
        case type_kind::date: return LogicalType::Date();
        case type_kind::time: return LogicalType::Time(false, time_unit_of(type));
        case type_kind::timestamp: return LogicalType::Timestamp(true, time_unit_of(type));
        case type_kind::local_timestamp: return LogicalType::Timestamp(false, time_unit_of(type));
        default: return LogicalType::None();
    }
}

parquet::schema::NodePtr node_of(const field& column) {
    const Repetition::type repetition = column.is_required ? Repetition::REQUIRED : Repetition::OPTIONAL;
    if (column.children.empty()) {
        const int length = storage_of(column.type) == storage::bytes16 ? 16 : -1;
        return PrimitiveNode::Make(column.name, repetition, logical_type_of(column.type), physical_type_of(column.type), length);
    }
    parquet::schema::NodeVector children;
    children.reserve(column.children.size());
    for (const field& child : column.children) children.push_back(node_of(child));
    if (!column.type.is_repeated()) return GroupNode::Make(column.name, repetition, children);
    const bool is_list = column.type.kind == type_kind::list;
    const parquet::schema::NodePtr entries = GroupNode::Make(is_list ? "list" : "key_value", Repetition::REPEATED, children);
    return GroupNode::Make(column.name, repetition, {entries}, is_list ? LogicalType::List() : LogicalType::Map());
}

std::optional<column_type> type_of_leaf(const PrimitiveNode& leaf) {
    const LogicalType& logical = *leaf.logical_type();
    if (logical.is_null()) return column_type{};
    if (logical.is_decimal() && leaf.decimal_metadata().precision <= max_precision)
        return column_type{type_kind::decimal, leaf.decimal_metadata().precision, leaf.decimal_metadata().scale};
    if (logical.is_none() && leaf.physical_type() == parquet::Type::INT32) return column_type{type_kind::signed_integer, 32};
    if (logical.is_none() && leaf.physical_type() == parquet::Type::INT64) return column_type{type_kind::signed_integer, 64};
    for (const auto& [name, type] : named_types())
        if (physical_type_of(type) == leaf.physical_type() && logical_type_of(type)->Equals(logical)) return type;
    return std::nullopt;
}

std::optional<field> field_of(const Node& node, int depth, std::vector<std::string>& unsupported);

field struct_of(const GroupNode& group, int depth, std::vector<std::string>& unsupported) {
    field parent{.type = {type_kind::object}, .origin = type_origin::written};
    for (int index = 0; index < group.field_count(); ++index) {
        std::optional<field> member = field_of(*group.field(index), depth + 1, unsupported);
        if (!member) {
            unsupported.push_back(group.field(index)->path()->ToDotString());
            member = field{.origin = type_origin::written};
        }
        member->name = group.field(index)->name();
        parent.children.push_back(std::move(*member));
    }
    return parent;
}

std::optional<field> repeated_field_of(const GroupNode& group, int depth, std::vector<std::string>& unsupported) {
    if (group.field_count() != 1 || !group.field(0)->is_group()) return std::nullopt;
    const std::vector<field> entry = struct_of(static_cast<const GroupNode&>(*group.field(0)), depth, unsupported).children;
    if (group.logical_type()->is_list() && entry.size() == 1) return list_of(entry.back());
    if (!group.logical_type()->is_map() || entry.size() != 2) return std::nullopt;
    if (entry.front().type.kind != type_kind::string) unsupported.push_back(group.path()->ToDotString());
    return map_of(entry.back());
}

std::optional<field> field_of(const Node& node, int depth, std::vector<std::string>& unsupported) {
    if (node.is_repeated()) return std::nullopt;
    if (node.is_primitive()) {
        const std::optional<column_type> type = type_of_leaf(static_cast<const PrimitiveNode&>(node));
        if (!type) return std::nullopt;
        return field{.type = *type, .origin = type_origin::written};
    }
    if (depth == max_field_depth) return std::nullopt;
    const auto& group = static_cast<const GroupNode&>(node);
    if (!group.logical_type()->is_none()) return repeated_field_of(group, depth, unsupported);
    field parent = struct_of(group, depth, unsupported);
    if (parent.children.empty()) return std::nullopt;
    return parent;
}

}  // namespace

std::shared_ptr<GroupNode> to_file_schema(const field& schema) {
    field root = schema;
    root.name = "schema";
    root.is_required = true;
    // DuckDB refuses a file without columns, even if it has no rows.
    if (root.children.empty()) root.children.push_back({.name = placeholder_column});
    return std::static_pointer_cast<GroupNode>(node_of(root));
}

field from_file_schema(const GroupNode& root, std::vector<std::string>& unsupported) { return struct_of(root, 0, unsupported); }

}  // namespace mqb::parquet_format
