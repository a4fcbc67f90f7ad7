#include "writing/file_schema.hpp"

#include "writing/column_buffer.hpp"

namespace mqb::parquet_format {

namespace {

using parquet::LogicalType;
using parquet::Repetition;
using parquet::schema::GroupNode;
using parquet::schema::PrimitiveNode;

parquet::Type::type physical_type_of(const value_type& type) {
    switch (storage_of(type)) {
        case storage::boolean: return parquet::Type::BOOLEAN;
        case storage::int32: return parquet::Type::INT32;
        case storage::int64: return parquet::Type::INT64;
        case storage::float32: return parquet::Type::FLOAT;
        case storage::float64: return parquet::Type::DOUBLE;
        case storage::fixed: return parquet::Type::FIXED_LEN_BYTE_ARRAY;
        default: return parquet::Type::BYTE_ARRAY;
    }
}

LogicalType::TimeUnit::unit time_unit_of(const value_type& type) {
    if (type.scale == 3) return LogicalType::TimeUnit::MILLIS;
    return type.scale == 6 ? LogicalType::TimeUnit::MICROS : LogicalType::TimeUnit::NANOS;
}

std::shared_ptr<const LogicalType> logical_type_of(const value_type& type) {
    switch (type.kind) {
        case type_kind::signed_integer: return LogicalType::Int(type.width, true);
        case type_kind::unsigned_integer: return LogicalType::Int(type.width, false);
        case type_kind::decimal: return LogicalType::Decimal(type.width, type.scale);
        case type_kind::string: return LogicalType::String();
        case type_kind::null: return LogicalType::Null();
        case type_kind::object:  // without members, which a Parquet group needs
        case type_kind::json: return LogicalType::JSON();
        case type_kind::floating: return type.width == 16 ? LogicalType::Float16() : LogicalType::None();
        case type_kind::interval: return LogicalType::Interval();
        case type_kind::uuid: return LogicalType::UUID();
        case type_kind::date: return LogicalType::Date();
        case type_kind::time: return LogicalType::Time(type.form == types::encoding::utc, time_unit_of(type));
        case type_kind::timestamp: return LogicalType::Timestamp(true, time_unit_of(type));
        case type_kind::local_timestamp: return LogicalType::Timestamp(false, time_unit_of(type));
        default: return LogicalType::None();
    }
}

parquet::schema::NodePtr node_of(const field& column) {
    const Repetition::type repetition = column.is_required ? Repetition::REQUIRED : Repetition::OPTIONAL;
    if (column.children.empty()) {
        const int length = storage_of(column.type) == storage::fixed ? static_cast<int>(fixed_size(column.type)) : -1;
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

}  // namespace

std::shared_ptr<GroupNode> to_file_schema(const field& schema) {
    field root = schema;
    root.name = "schema";
    root.is_required = true;
    // DuckDB refuses a file without columns, even if it has no rows.
    if (root.children.empty()) root.children.push_back({.name = placeholder_column});
    return std::static_pointer_cast<GroupNode>(node_of(root));
}

}  // namespace mqb::parquet_format
