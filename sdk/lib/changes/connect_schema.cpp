#include "connect_schema.hpp"

#include "row_decoder.hpp"

#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::changes {

namespace {

struct connect_type {
    std::string_view name, sql;
    encoding kind = encoding::plain;
    int digits = 6;
};

constexpr connect_type connect_types[] = {
    {"boolean", "boolean"},
    {"int8", "smallint"},
    {"int16", "smallint"},
    {"int32", "integer"},
    {"int64", "bigint"},
    {"float", "real"},
    {"float32", "real"},
    {"double", "double precision"},
    {"float64", "double precision"},
    {"string", "text"},
    {"bytes", "bytea", encoding::bytes},
    {"array", "jsonb", encoding::array},
    {"map", "jsonb", encoding::map},
    {"struct", "jsonb", encoding::structure},
    {"org.apache.kafka.connect.data.Decimal", "numeric", encoding::decimal},
    {"org.apache.kafka.connect.data.Date", "date", encoding::date},
    {"org.apache.kafka.connect.data.Time", "time(3) without time zone", encoding::time, 3},
    {"org.apache.kafka.connect.data.Timestamp", "timestamp(3) without time zone", encoding::timestamp, 3},
    {"io.debezium.time.Date", "date", encoding::date},
    {"io.debezium.time.IsoDate", "date", encoding::date},
    {"io.debezium.time.Time", "time(3) without time zone", encoding::time, 3},
    {"io.debezium.time.MicroTime", "time without time zone", encoding::time},
    {"io.debezium.time.NanoTime", "time without time zone", encoding::time, 9},
    {"io.debezium.time.IsoTime", "time without time zone", encoding::time},
    {"io.debezium.time.ZonedTime", "time with time zone"},
    {"io.debezium.time.Timestamp", "timestamp(3) without time zone", encoding::timestamp, 3},
    {"io.debezium.time.MicroTimestamp", "timestamp without time zone", encoding::timestamp},
    {"io.debezium.time.NanoTimestamp", "timestamp without time zone", encoding::timestamp, 9},
    {"io.debezium.time.IsoTimestamp", "timestamp without time zone", encoding::timestamp},
    {"io.debezium.time.ZonedTimestamp", "timestamp with time zone", encoding::timestamp},
    {"io.debezium.time.MicroDuration", "interval", encoding::time},
    {"io.debezium.time.NanoDuration", "interval", encoding::time, 9},
    {"io.debezium.time.Interval", "interval"},
    {"io.debezium.data.VariableScaleDecimal", "numeric", encoding::decimal},
    {"io.debezium.data.Json", "jsonb", encoding::json},
    {"io.debezium.data.Uuid", "uuid"},
    {"io.debezium.data.Xml", "xml"},
    {"io.debezium.data.Bits", "bit varying", encoding::bits},
    {"io.debezium.data.geometry.Point", "point", encoding::geometry},
    {"io.debezium.data.geometry.Circle", "circle", encoding::geometry},
    {"io.debezium.data.geometry.Geometry", "text", encoding::geometry},
    {"io.debezium.data.geometry.Geography", "text", encoding::geometry},
};

// Other logical types, such as enums and years, need no decoding.
const connect_type& connect_type_of(const json::nodes& schema) {
    for (const std::string_view property : {"name", "type"}) {
        const std::string_view name = member(schema, property).string();
        if (property == "name" && name.find('.') == std::string_view::npos) continue;
        const auto* const found = std::ranges::find(connect_types, name, &connect_type::name);
        if (found != std::end(connect_types)) return *found;
    }
    throw sdk::rejected("the Connect schema has the unknown type \"", excerpt(member(schema, "type").text), '"');
}

struct described_field {
    field_type type;
    std::string sql;
};

void apply_parameters(described_field& field, const json::nodes& parameters) {
    const auto number = [&](std::string_view name) { return sdk::broker::number_in<int>(member(parameters, name).text); };
    if (field.type.kind == encoding::decimal) {
        field.type.scale = number("scale");
        const auto precision = number("connect.decimal.precision");
        if (precision && field.type.scale && field.type.scale < negative_scale_offset / 2)
            field.sql += sdk::join('(', precision.value(), ',', field.type.scale.value(), ')');
    } else if (field.type.kind == encoding::bits) {
        const int length = number("length").value_or(0);
        field.type.scale = length == INT32_MAX ? 0 : length;  // an unlimited `bit varying`
        if (field.type.scale > 0) field.sql = sdk::join("bit(", length, ')');
    } else if (field.sql == "bigint" && member(parameters, "__debezium.source.column.type").text.starts_with("BIGINT UNSIGNED")) {
        field.type.kind = encoding::unsigned_long;
        field.sql = "numeric(20,0)";
    }
}

described_field describe_field(const json::nodes& schema, origin server, int depth) {
    constexpr int max_depth = 16;
    constexpr std::size_t max_fields = 4096;
    if (depth > max_depth) throw sdk::rejected("the Connect schema is nested more than ", max_depth, " levels deep");
    const connect_type& known = connect_type_of(schema);
    described_field field{{std::string(member(schema, "field").string()), {}, known.digits, known.kind}, std::string(known.sql)};
    apply_parameters(field, children_of(member(schema, "parameters")));
    if (server == origin::mysql && known.kind == encoding::geometry) field.sql = "bytea";
    if (server == origin::mysql && known.kind == encoding::time) field.sql = "interval";  // MySQL's TIME reaches 838 hours

    const auto add_child = [&](const json::node& child_schema) {
        described_field child = describe_field(children_of(child_schema), server, depth + 1);
        if (known.kind == encoding::array && child.type.children.empty()) field.sql = child.sql + "[]";
        field.type.children.push_back(std::move(child.type));
    };
    if (known.kind == encoding::array) add_child(member(schema, "items"));
    if (known.kind == encoding::map) add_child(member(schema, "values"));
    if (known.kind == encoding::structure) {
        const json::nodes children = children_of(member(schema, "fields"));
        if (children.size() > max_fields) throw sdk::rejected("the Connect schema has more than ", max_fields, " fields");
        std::ranges::for_each(children, add_child);
    }
    return field;
}

json::nodes row_schema_in(const json::nodes& envelope) {
    for (const json::node& field : member(envelope, "fields")) {
        json::nodes schema = children_of(field);
        if (member(schema, "field").text == "after") return schema;
    }
    throw sdk::rejected("the Connect schema of the event has no field \"after\"");
}

connect_schema read_schema(const json::nodes& row_schema, origin server) {
    connect_schema result;
    result.row = describe_field(row_schema, server, 0).type;
    const std::string_view name = member(row_schema, "name").text;
    result.is_notice = name.starts_with("io.debezium.connector.");
    for (const json::node& node : member(row_schema, "fields")) {
        const json::nodes schema = children_of(node);
        const described_field field = describe_field(schema, server, 1);
        const std::string default_json = row_decoder(server, {}, {}).decode_value(member(schema, "default"), field.type);
        result.columns.push_back({field.type.name, field.sql, default_json, member(schema, "optional").raw == "true"});
    }
    return result;
}

}  // namespace

const connect_schema& schema_cache::get(const json::node& schema, bool is_envelope, origin server) {
    auto& by_text = schemas_[{is_envelope, server}];
    if (const auto found = by_text.find(schema.raw); found != by_text.end()) return found->second;
    const json::nodes members = children_of(schema);
    connect_schema result = read_schema(is_envelope ? row_schema_in(members) : members, server);
    bytes_ += schema.raw.size() + sizeof result;
    return by_text.emplace(schema.raw, std::move(result)).first->second;
}

void schema_cache::trim() noexcept {
    constexpr std::size_t max_bytes = 8 << 20;
    if (bytes_ <= max_bytes) return;
    schemas_.clear();
    bytes_ = 0;
}

}  // namespace mqb::changes
