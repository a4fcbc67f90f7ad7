#include "row_schema.hpp"

#include "json/tree.hpp"
#include "row_decoder.hpp"
#include "types/connect_types.hpp"

#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::changes {

namespace {

struct logical_column {
    std::string_view name, sql;
    encoding kind = encoding::plain;
    int digits = 6;
};

// The logical types for which PostgreSQL has a closer type than the common model.
constexpr logical_column logical_columns[] = {
    {types::connect_decimal, "numeric", encoding::decimal},
    {types::connect_timestamp, "timestamp(3) without time zone", encoding::timestamp, 3},
    {"io.debezium.time.IsoDate", "date", encoding::date},
    {"io.debezium.time.IsoTime", "time without time zone", encoding::time},
    {"io.debezium.time.ZonedTime", "time with time zone"},
    {"io.debezium.time.IsoTimestamp", "timestamp without time zone", encoding::timestamp},
    {"io.debezium.time.MicroDuration", "interval", encoding::time},
    {"io.debezium.time.NanoDuration", "interval", encoding::time, 9},
    {"io.debezium.time.Interval", "interval"},
    {"io.debezium.data.Xml", "xml"},
    {"io.debezium.data.Bits", "bit varying", encoding::bits},
    {"io.debezium.data.geometry.Point", "point", encoding::geometry},
    {"io.debezium.data.geometry.Circle", "circle", encoding::geometry},
    {"io.debezium.data.geometry.Geometry", "text", encoding::geometry},
    {"io.debezium.data.geometry.Geography", "text", encoding::geometry},
};

std::string_view postgres_type_of(const types::value_type& type) noexcept {
    switch (type.kind) {
        case types::type_kind::boolean: return "boolean";
        case types::type_kind::signed_integer:
            if (type.width == 64) return "bigint";
            return type.width == 32 ? "integer" : "smallint";
        case types::type_kind::floating: return type.width == 32 ? "real" : "double precision";
        case types::type_kind::decimal: return "numeric";
        case types::type_kind::string: return "text";
        case types::type_kind::binary: return "bytea";
        case types::type_kind::uuid: return "uuid";
        case types::type_kind::date: return "date";
        case types::type_kind::time: return type.scale == 3 ? "time(3) without time zone" : "time without time zone";
        case types::type_kind::timestamp: return "timestamp with time zone";
        case types::type_kind::local_timestamp: return type.scale == 3 ? "timestamp(3) without time zone" : "timestamp without time zone";
        default: return "jsonb";
    }
}

logical_column logical_column_of(const types::connect_schema& schema) {
    const auto* const found = std::ranges::find(logical_columns, schema.name, &logical_column::name);
    if (found != std::end(logical_columns)) return *found;
    const types::value_type type = types::value_type_of(schema);
    if (type.kind == types::type_kind::unknown)
        throw sdk::rejected("the Connect schema has the unknown type \"", excerpt(schema.type), '"');
    return {schema.name, postgres_type_of(type), encoding_of(type.kind), type.scale};
}

struct described_field {
    field_type type;
    std::string sql;
};

void apply_parameters(described_field& field, const types::connect_schema& schema) {
    if (field.type.kind == encoding::decimal) {
        field.type.scale = schema.integer_parameter("scale");
        const auto precision = schema.integer_parameter(types::connect_precision);
        if (precision && field.type.scale && field.type.scale < negative_scale_offset / 2)
            field.sql += sdk::join('(', precision.value(), ',', field.type.scale.value(), ')');
    } else if (field.type.kind == encoding::bits) {
        const int length = schema.integer_parameter("length").value_or(0);
        field.type.scale = length == INT32_MAX ? 0 : length;  // an unlimited `bit varying`
        if (field.type.scale > 0) field.sql = sdk::join("bit(", length, ')');
    } else if (field.sql == "bigint" && schema.parameter("__debezium.source.column.type").starts_with("BIGINT UNSIGNED")) {
        field.type.kind = encoding::unsigned_long;
        field.sql = "numeric(20,0)";
    }
}

described_field describe_field(const types::connect_schema& schema, origin server, int depth) {
    constexpr int max_depth = 16;
    if (depth > max_depth) throw sdk::rejected("the Connect schema is nested more than ", max_depth, " levels deep");
    if (schema.fields.size() > max_columns) throw sdk::rejected("the Connect schema has more than ", max_columns, " fields");
    const logical_column known = logical_column_of(schema);
    described_field field{{{}, {}, known.digits, known.kind}, std::string(known.sql)};
    apply_parameters(field, schema);
    if (server == origin::mysql && known.kind == encoding::geometry) field.sql = "bytea";
    if (server == origin::mysql && known.kind == encoding::time) field.sql = "interval";  // MySQL's TIME reaches 838 hours

    if (known.kind == encoding::array || known.kind == encoding::map) {
        described_field child = describe_field(*schema.items, server, depth + 1);
        if (known.kind == encoding::array && child.type.children.empty()) field.sql = child.sql + "[]";
        field.type.children.push_back(std::move(child.type));
    } else if (known.kind == encoding::structure) {
        for (const types::connect_field& child : schema.fields) {
            field.type.children.push_back(describe_field(*child.schema, server, depth + 1).type);
            field.type.children.back().name = child.name;
        }
    }
    return field;
}

std::string decoded_default(const types::connect_schema& schema, const field_type& type, origin server) {
    if (!schema.has_default()) return {};
    std::string text;
    types::append_connect_value(text, schema.default_value);
    json::document parsed;
    assumption_log silent;
    return row_decoder(server, {}, {}, silent).decode_value(parsed.read(text), type);
}

row_schema read_row_schema(std::string_view text, bool is_envelope, origin server) {
    const types::connect_schema whole = types::read_connect_schema(json::read_tree(text, "the Connect schema"), {.is_lenient = true});
    const types::connect_schema* const row = is_envelope ? whole.find("after") : &whole;
    if (row == nullptr) throw sdk::rejected("the Connect schema of the event has no field \"after\"");
    row_schema result;
    result.row = describe_field(*row, server, 0).type;
    result.is_notice = row->name.starts_with("io.debezium.connector.");
    for (const auto& [name, schema] : row->fields) {
        const described_field field = describe_field(*schema, server, 1);
        result.columns.push_back({name, field.sql, decoded_default(*schema, field.type, server), schema->is_optional});
    }
    return result;
}

}  // namespace

const row_schema& row_schema_cache::get(const json::node& schema, bool is_envelope, origin server) {
    auto& by_text = schemas_[{is_envelope, server}];
    if (const auto found = by_text.find(schema.raw); found != by_text.end()) return found->second;
    row_schema result = read_row_schema(schema.raw, is_envelope, server);
    bytes_ += schema.raw.size() + sizeof result;
    return by_text.emplace(schema.raw, std::move(result)).first->second;
}

void row_schema_cache::trim() noexcept {
    constexpr std::size_t max_bytes = 8 << 20;
    if (bytes_ <= max_bytes) return;
    schemas_.clear();
    bytes_ = 0;
}

}  // namespace mqb::changes
