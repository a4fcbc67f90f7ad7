#include "types/connect_types.hpp"

#include "types/decimal_scale.hpp"

#include <algorithm>

namespace mqb::types {

namespace {

struct connect_counterpart {
    std::string_view name;
    value_type type;
};

constexpr connect_counterpart connect_representations[] = {
    {"boolean", {type_kind::boolean}},
    {"int8", {type_kind::signed_integer, 8}},
    {"int16", {type_kind::signed_integer, 16}},
    {"int32", {type_kind::signed_integer, 32}},
    {"int64", {type_kind::signed_integer, 64}},
    {"float", {type_kind::floating, 32}},
    {"float32", {type_kind::floating, 32}},
    {"double", {type_kind::floating, 64}},
    {"float64", {type_kind::floating, 64}},
    {"string", {type_kind::string}},
    {"bytes", {type_kind::binary}},
    {"array", {type_kind::list}},
    {"map", {type_kind::map}},
    {"struct", {type_kind::object}},
};

constexpr connect_counterpart connect_logical_types[] = {
    {connect_date, {type_kind::date, 0, 0, encoding::days}},
    {connect_time, {type_kind::time, 0, 3, encoding::milliseconds}},
    {connect_timestamp, {type_kind::timestamp, 0, 3, encoding::milliseconds}},
    {"io.debezium.time.Date", {type_kind::date, 0, 0, encoding::days}},
    {"io.debezium.time.Time", {type_kind::time, 0, 3, encoding::milliseconds}},
    {"io.debezium.time.MicroTime", {type_kind::time, 0, 6, encoding::microseconds}},
    {"io.debezium.time.NanoTime", {type_kind::time, 0, 9, encoding::nanoseconds}},
    {"io.debezium.time.Timestamp", {type_kind::local_timestamp, 0, 3, encoding::milliseconds}},
    {"io.debezium.time.MicroTimestamp", {type_kind::local_timestamp, 0, 6, encoding::microseconds}},
    {"io.debezium.time.NanoTimestamp", {type_kind::local_timestamp, 0, 9, encoding::nanoseconds}},
    {"io.debezium.time.ZonedTimestamp", {type_kind::timestamp, 0, 6}},
    {"io.debezium.data.VariableScaleDecimal", {type_kind::decimal, 0, 0, encoding::unscaled}},
    {"io.debezium.data.Json", {type_kind::json, 0, 0, encoding::text}},
    {"io.debezium.data.Uuid", {type_kind::uuid}},
};

value_type connect_decimal_type(const connect_schema& schema) noexcept {
    constexpr int usual_digits = 38;
    const auto scale = schema.integer_parameter("scale");
    if (!scale) return {type_kind::binary};
    int digits = schema.integer_parameter(connect_precision).value_or(0);
    if (digits <= 0) digits = *scale <= usual_digits / 2 ? usual_digits : usual_digits + std::min(*scale, max_decimal_digits);
    return unscaled_decimal(digits, *scale);
}

}  // namespace

std::optional<value_type> connect_logical_type(std::string_view name) noexcept {
    const auto* const found = std::ranges::find(connect_logical_types, name, &connect_counterpart::name);
    return found == std::end(connect_logical_types) ? std::nullopt : std::optional(found->type);
}

value_type value_type_of(const connect_schema& schema) noexcept {
    if (schema.name == connect_decimal) return connect_decimal_type(schema);
    if (const auto logical = connect_logical_type(schema.name)) return *logical;
    const auto* const found = std::ranges::find(connect_representations, schema.type, &connect_counterpart::name);
    return found == std::end(connect_representations) ? value_type() : found->type;
}

field field_of(const connect_schema& schema) {
    field result{.type = value_type_of(schema), .is_required = !schema.is_optional && !schema.has_default()};
    if (result.type.kind == type_kind::list) return list_of(field_of(*schema.items));
    // A map with other keys is an array of pairs.
    if (result.type.kind == type_kind::map)
        return schema.keys->type == "string" ? map_of(field_of(*schema.items)) : field{.type = {type_kind::json}};
    if (result.type.kind != type_kind::object) return result;
    for (const connect_field& member : schema.fields) {
        result.children.push_back(field_of(*member.schema));
        result.children.back().name = member.name;
    }
    return result;
}

field connect_record_of(field payload) {
    field record = object_of({});
    record.children.push_back({.name = "schema", .type = {type_kind::json}});
    payload.name = "payload";
    record.children.push_back(std::move(payload));
    return record;
}

}  // namespace mqb::types
