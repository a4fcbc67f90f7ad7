#include "field_type.hpp"

#include "events/json_text.hpp"
#include "types/connect_schema.hpp"

#include <algorithm>

namespace mqb::sqlx::events::debezium {

namespace {

// `timestamp(3) with time zone` has the name `timestamp` and the size 3. The name has no schema.
struct declaration {
    explicit declaration(std::string_view declared) : text(declared), name(text.substr(0, text.find_first_of("( ["))) {
        name.remove_prefix(name.rfind('.') + 1);
        size = number_after('(');
        scale = number_after(',').value_or(0);
    }
    std::optional<int> number_after(char mark) const {
        const std::size_t at = text.find(mark);
        if (at == std::string_view::npos) return {};
        int number = 0;
        if (std::from_chars(text.data() + at + 1, text.data() + text.size(), number).ec != std::errc()) return {};
        return number;
    }
    bool has(std::string_view words) const noexcept { return text.find(words) != std::string_view::npos; }
    bool is_one_of(std::initializer_list<std::string_view> names) const noexcept { return std::ranges::count(names, name) != 0; }

    std::string_view text, name;
    std::optional<int> size;
    int scale = 0;
};

field_type decimal_type(const format_settings& settings, std::optional<int> precision, int scale) {
    if (settings.decimal_handling == decimal_mode::real) return {encoding::real, "double"};
    if (settings.decimal_handling == decimal_mode::string) return {encoding::decimal_string, "string", {}, scale};
    if (!precision && scale == 0) return {encoding::variable_decimal, "struct", "io.debezium.data.VariableScaleDecimal"};
    return precise_decimal(precision, scale);
}

field_type binary_type(const format_settings& settings) {
    if (settings.binary_handling == binary_mode::hex) return {encoding::hex};
    return {encoding::base64, settings.binary_handling == binary_mode::bytes ? "bytes" : "string"};
}

field_type bit_type(encoding kind, const declaration& declared) {
    const bool is_varying = declared.has("varying");
    const int length = declared.size.value_or(is_varying ? INT32_MAX : 1);
    if (length == 1) return {encoding::boolean, "boolean"};
    return {kind, "bytes", "io.debezium.data.Bits", is_varying ? 0 : length, {{"length", std::to_string(length)}}};
}

field_type date_type(const format_settings& settings) {
    return {encoding::date, "int32", settings.time_precision == time_mode::connect ? types::connect_date : "io.debezium.time.Date"};
}

field_type time_type(const format_settings& settings, int precision) {
    if (settings.time_precision == time_mode::connect) return {encoding::time, "int32", types::connect_time, 3};
    if (settings.time_precision == time_mode::adaptive && precision <= 3) return {encoding::time, "int32", "io.debezium.time.Time", 3};
    return {encoding::time, "int64", "io.debezium.time.MicroTime", 6};
}

field_type timestamp_type(const format_settings& settings, int precision) {
    if (settings.time_precision == time_mode::connect) return {encoding::timestamp, "int64", types::connect_timestamp, 3};
    if (precision <= 3) return {encoding::timestamp, "int64", "io.debezium.time.Timestamp", 3};
    return {encoding::timestamp, "int64", "io.debezium.time.MicroTimestamp", 6};
}

field_type zoned_timestamp_type(int precision) {
    return {encoding::zoned_timestamp, "string", "io.debezium.time.ZonedTimestamp", precision};
}

field_type named_string(std::string_view logical_name) { return {encoding::string, "string", logical_name}; }

field_type label_type(std::string_view logical_name, const column_definition& column) {
    std::string allowed;
    for (const std::string& label : column.labels) {
        if (&label != column.labels.data()) allowed += ',';
        for (const char character : label) append(allowed, character == ',' ? "\\" : "", character);
    }
    return {encoding::string, "string", logical_name, 0, {{"allowed", allowed}}};
}

field_type postgres_element(const declaration& declared, const column_definition& column, const format_settings& settings) {
    const std::string_view name = declared.name;
    const int precision = declared.size.value_or(6);
    const bool has_zone = declared.has("with time zone");
    if (name == "boolean") return {encoding::boolean, "boolean"};
    if (name == "smallint") return {encoding::integer, "int16"};
    if (name == "integer") return {encoding::integer, "int32"};
    if (name == "bigint" || name == "oid") return {encoding::integer, "int64"};
    if (name == "real") return {encoding::real, "float"};
    if (name == "double") return {encoding::real, "double"};
    if (name == "numeric") return decimal_type(settings, declared.size, declared.scale);
    if (name == "money") return decimal_type(settings, {}, 2);
    if (name == "bytea") return binary_type(settings);
    if (name == "bit") return bit_type(encoding::postgres_bits, declared);
    if (name == "date") return date_type(settings);
    if (name == "time" && has_zone) return {encoding::zoned_time, "string", "io.debezium.time.ZonedTime"};
    if (name == "time") return time_type(settings, precision);
    if (name == "timestamp") return has_zone ? zoned_timestamp_type(precision) : timestamp_type(settings, precision);
    if (name == "interval" && settings.interval_handling == interval_mode::string)
        return {encoding::interval, "string", "io.debezium.time.Interval"};
    if (name == "interval") return {encoding::duration, "int64", "io.debezium.time.MicroDuration"};
    if (name == "json" || name == "jsonb") return named_string("io.debezium.data.Json");
    if (name == "xml") return named_string("io.debezium.data.Xml");
    if (name == "uuid") return named_string("io.debezium.data.Uuid");
    if (name == "ltree") return named_string("io.debezium.data.Ltree");
    if (name == "tsvector") return named_string("io.debezium.data.Tsvector");
    if (name == "enum") return label_type("io.debezium.data.Enum", column);
    if (name == "hstore") return {encoding::hstore, "string", "io.debezium.data.Json"};
    if (name == "vector") return {encoding::vector, "array", "io.debezium.data.DoubleVector"};
    if (name == "point") return {encoding::postgres_point, "struct", "io.debezium.data.geometry.Point"};
    if (name == "geometry") return {encoding::postgis_geometry, "struct", "io.debezium.data.geometry.Geometry"};
    if (name == "geography") return {encoding::postgis_geometry, "struct", "io.debezium.data.geometry.Geography"};
    return {};
}

field_type mysql_field(const declaration& declared, const column_definition& column, server_kind server, const format_settings& settings) {
    const std::string_view name = declared.name;
    const bool is_unsigned = declared.has("unsigned");
    if (name == "tinyint") return {encoding::integer, is_unsigned ? "int16" : "int8"};
    if (name == "smallint") return {encoding::integer, is_unsigned ? "int32" : "int16"};
    if (name == "mediumint") return {encoding::integer, "int32"};
    if (name == "int") return {encoding::integer, is_unsigned ? "int64" : "int32"};
    if (name == "bigint" && is_unsigned && settings.bigint_unsigned_handling == unsigned_bigint_mode::precise)
        return precise_decimal(20, 0);
    if (name == "bigint") return {encoding::integer, "int64"};
    if (name == "float") return {encoding::real, "float"};
    if (name == "double") return {encoding::real, "double"};
    if (name == "decimal") return decimal_type(settings, declared.size.value_or(10), declared.scale);
    if (name.ends_with("binary") || name.ends_with("blob") || name == "vector") return binary_type(settings);
    if (name == "bit") return bit_type(encoding::mysql_bits, declared);
    if (name == "date") return date_type(settings);
    if (name == "time") return time_type(settings, 6);
    if (name == "datetime") return timestamp_type(settings, declared.size.value_or(0));
    if (name == "timestamp") return zoned_timestamp_type(declared.size.value_or(0));
    if (name == "year") return {encoding::integer, "int32", "io.debezium.time.Year"};
    if (name == "enum") return label_type("io.debezium.data.Enum", column);
    if (name == "set") return label_type("io.debezium.data.EnumSet", column);
    if (name == "json" && server == server_kind::mysql) return named_string("io.debezium.data.Json");
    if (name == "point") return {encoding::mysql_point, "struct", "io.debezium.data.geometry.Point"};
    if (name.starts_with("geom") || name.starts_with("multi") || name == "linestring" || name == "polygon")
        return {encoding::mysql_geometry, "struct", "io.debezium.data.geometry.Geometry"};
    return {};
}

}  // namespace

field_type precise_decimal(std::optional<int> precision, int scale) {
    field_type field{encoding::decimal, "bytes", types::connect_decimal, scale};
    field.parameters.emplace_back("scale", std::to_string(scale));
    if (precision) field.parameters.emplace_back(types::connect_precision, std::to_string(precision.value()));
    return field;
}

field_type field_type_of(const column_definition& column, server_kind server, const format_settings& settings) {
    const declaration declared(column.base_type.empty() ? column.declared_type : column.base_type);
    if (server != server_kind::postgres) return mysql_field(declared, column, server, settings);
    const bool is_array = declared.text.ends_with("[]");
    const bool has_other_delimiter = declared.is_one_of({"box", "geometry", "geography"});
    if (is_array && has_other_delimiter) return {};
    field_type field = postgres_element(declared, column, settings);
    field.is_array = is_array;
    field.is_money = declared.name == "money";
    return field;
}

}  // namespace mqb::sqlx::events::debezium
