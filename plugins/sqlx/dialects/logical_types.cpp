#include "logical_types.hpp"

#include "dialects.hpp"
#include "sql/capacity.hpp"
#include "sql/type_mapping.hpp"
#include "types/decimal_scale.hpp"

#include <bit>

namespace mqb::sqlx {

namespace {

using types::type_kind;

constexpr int max_server_time_scale = 6;

types::value_type logical_integer(const sql_type& declared) {
    const bool is_flag = declared.name == "tinyint" && declared.modifiers == std::vector<std::int64_t>{1} && !declared.has_zero_fill;
    if (is_flag) return {type_kind::boolean};
    const auto bits = static_cast<int>(std::bit_ceil(static_cast<unsigned>(declared.size)));
    return {declared.is_unsigned ? type_kind::unsigned_integer : type_kind::signed_integer, bits};
}

// PostgreSQL allows a scale below zero or above the precision.
types::value_type logical_decimal(const sql_type& declared) {
    const std::int64_t scale = std::max<std::int64_t>(declared.scale, 0);
    const std::int64_t digits = std::max<std::int64_t>(declared.whole_digits(), 0) + scale;
    if (digits == 0 || digits > types::max_decimal_digits) return {type_kind::decimal};
    return {type_kind::decimal, static_cast<int>(digits), static_cast<int>(scale)};
}

types::value_type logical_time(const sql_type& declared) {
    if (declared.name == "timetz") return {type_kind::string};
    const int scale = declared.scale <= 3 ? 3 : max_server_time_scale;
    if (declared.group == family::time) return {type_kind::time, 0, scale};
    const std::string_view instant_name = *declared.language == postgres_dialect() ? "timestamptz" : "timestamp";
    return {declared.name == instant_name ? type_kind::timestamp : type_kind::local_timestamp, 0, scale};
}

sql_type translated_from_postgres(const dialect& target, std::string_view name, std::vector<std::int64_t> modifiers = {}) {
    return translated_type(make_type(postgres_dialect(), name, std::move(modifiers)), target);
}

// Only MySQL has every width and sign.
sql_type integer_column_for(const types::value_type& logical, const dialect& target) {
    std::string_view name = "bigint";
    if (logical.width == 32) name = "int";
    if (logical.width == 16) name = "smallint";
    if (logical.width == 8) name = "tinyint";
    sql_type exact = make_type(mariadb_dialect(), name);
    exact.is_unsigned = logical.kind == type_kind::unsigned_integer;
    return translated_type(exact, target);
}

sql_type time_column_for(std::string_view postgres_name, int scale, const dialect& target) {
    if (scale > max_server_time_scale && target.traits.enforces_types) return text_type(target);
    if (scale == max_server_time_scale) return translated_from_postgres(target, postgres_name);
    return translated_from_postgres(target, postgres_name, {scale});
}

// An array cannot hold lists of different lengths.
sql_type list_column_for(const types::field& element, const dialect& target) {
    const bool is_scalar = !element.type.is_nested() && element.type.kind != type_kind::json;
    std::optional<sql_type> array;
    if (is_scalar && target.traits.has_arrays) array = column_type_for(element, target);
    if (!array) return make_type(target, target.text.json_type);
    array->is_array = true;
    return std::move(*array);
}

}  // namespace

types::value_type logical_type_of(const sql_type& declared) {
    if (declared.is_array) return {type_kind::string};
    switch (declared.group) {
        case family::boolean: return {type_kind::boolean};
        case family::integer: return logical_integer(declared);
        case family::decimal: return logical_decimal(declared);
        case family::real: return {type_kind::floating, static_cast<int>(declared.size)};
        case family::binary: return {type_kind::binary};
        case family::bits: return {declared.language->traits.has_bit_strings ? type_kind::string : type_kind::binary};
        case family::json: return {type_kind::json};
        case family::uuid: return {type_kind::uuid};
        case family::date: return {type_kind::date};
        case family::time:
        case family::timestamp: return logical_time(declared);
        default: break;
    }
    if (declared.name == "oid") return {type_kind::unsigned_integer, 32};
    return {type_kind::string};
}

types::value_type payload_type_of(const dialect& language, std::string_view declared, bool has_rfc3339_timestamps) {
    const std::optional<sql_type> parsed = parse_type(language, declared);
    if (!parsed) return {};
    types::value_type logical = logical_type_of(*parsed);
    const bool lacks_offset = logical.kind == type_kind::timestamp && !has_rfc3339_timestamps && parsed->name != "timestamptz";
    if (lacks_offset) logical.form = types::encoding::utc;
    return logical;
}

std::optional<sql_type> column_type_for(const types::field& field, const dialect& target) {
    const types::value_type logical = types::without_negative_scale(field.type);
    switch (logical.kind) {
        case type_kind::unknown:
        case type_kind::null: return {};
        case type_kind::boolean: return make_type(target, "boolean");
        case type_kind::signed_integer:
        case type_kind::unsigned_integer: return integer_column_for(logical, target);
        case type_kind::floating: return translated_from_postgres(target, logical.width == 64 ? "double precision" : "real");
        case type_kind::decimal:
            if (logical.width == 0) return decimal_type(target, unlimited, unlimited);
            return target.decimal_of(logical.width, logical.scale);
        case type_kind::string: return text_type(target);
        case type_kind::binary: return translated_from_postgres(target, "bytea");
        case type_kind::uuid: return translated_from_postgres(target, "uuid");
        case type_kind::date: return make_type(target, "date");
        case type_kind::time: return time_column_for(logical.form == types::encoding::utc ? "timetz" : "time", logical.scale, target);
        case type_kind::timestamp: return time_column_for("timestamptz", logical.scale, target);
        case type_kind::local_timestamp: return time_column_for("timestamp", logical.scale, target);
        case type_kind::interval: return make_type(target, target == postgres_dialect() ? "interval" : target.text.json_type);
        case type_kind::list: return list_column_for(field.children.front(), target);
        default: return make_type(target, target.text.json_type);
    }
}

}  // namespace mqb::sqlx
