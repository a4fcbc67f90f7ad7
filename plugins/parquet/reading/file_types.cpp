#include "file_types.hpp"

#include <mqb/sdk/status.hpp>

#include <arrow/type.h>
#include <parquet/arrow/schema.h>
#include <parquet/properties.h>

namespace mqb::parquet_format::reading {
namespace {

using types::type_kind;
using types::value_type;

int digits_of(parquet::LogicalType::TimeUnit::unit unit) {
    if (unit == parquet::LogicalType::TimeUnit::MILLIS) return 3;
    return unit == parquet::LogicalType::TimeUnit::MICROS ? 6 : 9;
}

value_type annotated_type(const parquet::IntLogicalType& integer) {
    return {integer.is_signed() ? type_kind::signed_integer : type_kind::unsigned_integer, integer.bit_width()};
}

value_type annotated_type(const parquet::TimeLogicalType& time) {
    return {type_kind::time, 0, digits_of(time.time_unit()), time.is_adjusted_to_utc() ? types::encoding::utc : types::encoding::plain};
}

value_type annotated_type(const parquet::TimestampLogicalType& time) {
    return {time.is_adjusted_to_utc() ? type_kind::timestamp : type_kind::local_timestamp, 0, digits_of(time.time_unit())};
}

value_type bare_type(const parquet::ColumnDescriptor& column) {
    constexpr int max_fixed_bytes = 1 << 24;
    switch (column.physical_type()) {
        case parquet::Type::BOOLEAN: return {type_kind::boolean};
        case parquet::Type::INT32: return {type_kind::signed_integer, 32};
        case parquet::Type::INT64: return {type_kind::signed_integer, 64};
        case parquet::Type::FLOAT: return {type_kind::floating, 32};
        case parquet::Type::DOUBLE: return {type_kind::floating, 64};
        case parquet::Type::BYTE_ARRAY: return {type_kind::binary};
        case parquet::Type::FIXED_LEN_BYTE_ARRAY:
            return {type_kind::binary, column.type_length() <= max_fixed_bytes ? column.type_length() : 0};
        default: return {};
    }
}

value_type exact_type(const parquet::ColumnDescriptor& column) {
    using annotations = parquet::LogicalType::Type;
    const parquet::LogicalType& annotation = *column.logical_type();
    const parquet::schema::Node* const parent = column.schema_node()->parent();
    if (parent && parent->logical_type()->is_variant() && column.name() == "metadata") return {};
    switch (annotation.type()) {
        case annotations::NONE: return bare_type(column);
        case annotations::NIL: return {type_kind::null};
        case annotations::STRING: return {type_kind::string};
        case annotations::JSON: return {type_kind::json};
        case annotations::UUID: return {type_kind::uuid};
        case annotations::DATE: return {type_kind::date};
        case annotations::INTERVAL: return {type_kind::interval};
        case annotations::FLOAT16: return {type_kind::floating, 16};
        case annotations::DECIMAL: return {type_kind::decimal, column.type_precision(), column.type_scale()};
        case annotations::INT: return annotated_type(static_cast<const parquet::IntLogicalType&>(annotation));
        case annotations::TIME: return annotated_type(static_cast<const parquet::TimeLogicalType&>(annotation));
        case annotations::TIMESTAMP: return annotated_type(static_cast<const parquet::TimestampLogicalType&>(annotation));
        default: return {};
    }
}

class schema_translator {
public:
    // Without `nanosecond_columns`, only exact types are given.
    schema_translator(const parquet::SchemaDescriptor& schema, const std::set<std::string>* nanosecond_columns)
        : schema_(schema), nanosecond_columns_(nanosecond_columns) {}

    file_types translate() && {
        types::field root = object_of(resolved_fields(schema_));
        return {std::move(root), std::move(approximated_)};
    }

private:
    types::field object_of(const std::vector<parquet::arrow::SchemaField>& columns) {
        std::vector<types::field> members;
        for (const parquet::arrow::SchemaField& column : columns) {
            members.push_back(field_of(column));
            members.back().name = column.field->name();
        }
        return types::object_of(std::move(members));
    }

    types::field field_of(const parquet::arrow::SchemaField& column) {
        if (column.is_leaf()) {
            const value_type scalar = leaf_type(*schema_.Column(column.column_index));
            return {.type = scalar, .is_required = !column.field->nullable() && scalar.kind != type_kind::json};
        }
        const arrow::Type::type shape = column.field->type()->id();
        if (shape == arrow::Type::LIST) return types::list_of(field_of(column.children.at(0)));
        if (shape != arrow::Type::MAP) return object_of(column.children);
        const std::vector<parquet::arrow::SchemaField>& entry = column.children.at(0).children;
        value_type key = field_of(entry.at(0)).type;
        if (key.is_nested() || key.kind == type_kind::json || key.kind == type_kind::interval) {
            approximated_.push_back(column.field->name() + ".key");
            key = {type_kind::string};
        }
        return types::map_of(field_of(entry.at(1)), key);
    }

    value_type leaf_type(const parquet::ColumnDescriptor& column) {
        const value_type exact = exact_type(column);
        if (exact.kind != type_kind::unknown) return exact;
        const std::string path = column.path()->ToDotString();
        if (nanosecond_columns_ && column.physical_type() == parquet::Type::INT96)
            return {type_kind::local_timestamp, 0, nanosecond_columns_->contains(path) ? 9 : 6};
        if (nanosecond_columns_ && column.logical_type()->is_enum()) return {type_kind::string};
        approximated_.push_back(path);
        return nanosecond_columns_ ? bare_type(column) : exact;
    }

    const parquet::SchemaDescriptor& schema_;
    const std::set<std::string>* nanosecond_columns_;
    std::vector<std::string> approximated_;
};

}  // namespace

std::vector<parquet::arrow::SchemaField> resolved_fields(const parquet::SchemaDescriptor& schema) {
    parquet::ArrowReaderProperties properties;
    // Extension types parse JSON, and the host's simdjson overrides the incompatible one inside libparquet.
    properties.set_arrow_extensions_enabled(false);
    parquet::arrow::SchemaManifest manifest;
    const arrow::Status status = parquet::arrow::SchemaManifest::Make(&schema, nullptr, properties, &manifest);
    if (!status.ok()) throw sdk::rejected("the Parquet schema is not supported: ", status.message());
    return std::move(manifest.schema_fields);
}

file_types exact_types_of(const parquet::SchemaDescriptor& schema) { return schema_translator(schema, nullptr).translate(); }

file_types nearest_types_of(const parquet::SchemaDescriptor& schema, const std::set<std::string>& nanosecond_columns) {
    return schema_translator(schema, &nanosecond_columns).translate();
}

}  // namespace mqb::parquet_format::reading
