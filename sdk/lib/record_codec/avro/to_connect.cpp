// Describes an Avro schema as a Connect schema, which repeats a named type wherever it is used.
#include "connect.hpp"
#include "json_tree.hpp"
#include "support/json_of.hpp"

#include <algorithm>

namespace mqb::schema_registry::avro {

namespace {

using sdk::json_kind;
using sdk::json_value;

// Empty if Connect has no such logical type.
std::string_view logical_name(const type& source) {
    const std::string logical = text_at(source.properties, "logicalType");
    const auto* const known = std::ranges::find(connect_logical_types, logical, &connect_type::avro);
    if (known == std::end(connect_logical_types)) return {};
    const bool is_binary = source.kind == kind::bytes || source.kind == kind::fixed;
    const kind integer = logical == "timestamp-millis" ? kind::int64 : kind::int32;
    const bool fits = logical == "decimal" ? is_binary : source.kind == integer;
    return fits ? known->connect : std::string_view();
}

std::string scalar_name(const type& source) {
    if (source.kind == kind::enumeration) return "string";
    if (source.kind == kind::fixed) return "bytes";
    std::string narrow = text_at(source.properties, "connect.type");
    if (source.kind == kind::int32 && (narrow == "int8" || narrow == "int16")) return narrow;
    const auto* const known = std::ranges::find(connect_primitives, primitive_name(source.kind), &connect_type::avro);
    if (known == std::end(connect_primitives)) throw invalid("Kafka Connect has no type for " + source.name);
    return std::string(known->connect);
}

json_value parameters_of(const type& source) {
    const json_value* const declared = source.properties.find("connect.parameters");
    json_value parameters = declared ? *declared : json_value();
    if (logical_name(source) == connect_decimal) {
        if (!parameters.find("scale")) add_text(parameters, "scale", std::to_string(source.scale));
        const bool has_precision = source.precision > 0 && source.precision != default_precision;
        if (has_precision && !parameters.find("connect.decimal.precision"))
            add_text(parameters, "connect.decimal.precision", std::to_string(source.precision));
    }
    const std::string enum_key = "io.confluent.connect.avro.Enum";
    if (source.kind == kind::enumeration && !parameters.find(enum_key)) {
        add_text(parameters, enum_key, source.declared_name);
        const std::string prefix = enum_key + '.';
        for (const std::string& symbol : source.symbols) add_text(parameters, prefix + symbol, symbol);
    }
    return parameters;
}

// Null for a default that does not fit its type. Registries accept those, and no record depends on one.
json_value connect_default(const type& source, const json_value& value) try {
    std::string record, json;
    encode_default(source, value, record);
    decode(source, record, json);
    return read_json_tree(json);
} catch (const invalid&) { return {}; }

json_value connect_property(const type& source, std::string_view name) {
    const json_value* const value = source.properties.find(name);
    return value ? *value : json_value();
}

void annotate(connect_schema& schema, const type& source, const json_value* fallback) {
    const std::string_view logical = logical_name(source);
    schema.name = logical.empty() ? text_at(source.properties, "connect.name") : std::string(logical);
    if (schema.name.empty() && !source.declared_name.starts_with(unnamed_struct)) schema.name = source.declared_name;
    if (source.is_struct) schema.name = connect_union;
    schema.version = logical.empty() ? connect_property(source, "connect.version") : json_node(json_kind::number, "1");
    schema.doc = connect_property(source, "connect.doc");
    if (json_value parameters = parameters_of(source); !parameters.members.empty()) schema.parameters = std::move(parameters);
    if (!fallback) fallback = source.properties.find("connect.default");
    if (fallback && !fallback->is(json_kind::null)) schema.default_value = connect_default(source, *fallback);
}

class describer {
public:
    // How a type is used in its parent.
    struct usage {
        const json_value* fallback = nullptr;
        bool is_optional = false;
    };

    connect_schema describe(const type& source, usage use, int depth) {
        constexpr int max_levels = 60;
        if (depth > max_levels || text_size_ > 4 << 20)
            throw invalid("it is recursive or too large for a Connect schema; remove connect_schema");
        if (source.kind == kind::choice && std::ranges::count(source.inner, kind::null, &type::kind) != 0) use.is_optional = true;
        if (source.kind == kind::choice && !source.is_struct)
            return describe(*source.inner[source.inner[0]->kind == kind::null ? 1 : 0], use, depth + 1);
        connect_schema schema = describe_content(source, depth + 1);
        schema.is_optional = use.is_optional;
        annotate(schema, source, use.fallback);
        add_text_size(schema);
        return schema;
    }

private:
    void add_text_size(const connect_schema& schema) {
        constexpr std::size_t syntax_size = 24;
        text_size_ += syntax_size + schema.name.size();
        for (const json_value* part : {&schema.version, &schema.doc, &schema.parameters, &schema.default_value})
            text_size_ += support::json_of(*part).size();
        for (const types::connect_field& member : schema.fields) text_size_ += member.name.size();
    }

    connect_schema describe_content(const type& source, int depth) {
        if (source.is_pair) throw invalid("a map entry is outside an array");
        if (source.kind == kind::record || source.is_struct) return describe_fields(source, depth);
        if (source.kind == kind::array && source.inner[0]->is_pair) return describe_pairs(*source.inner[0], depth);
        if (source.kind == kind::array) return types::connect_array(describe(*source.inner[0], {}, depth));
        if (source.kind == kind::map) return types::connect_map(connect_schema("string"), describe(*source.inner[0], {}, depth));
        return connect_schema(scalar_name(source));
    }

    connect_schema describe_pairs(const type& entry, int depth) {
        connect_schema keys = describe(*entry.fields[0].what, {}, depth);
        if (keys.type == "string") throw invalid("a map with optional string keys is not supported");
        return types::connect_map(std::move(keys), describe(*entry.fields[1].what, {}, depth));
    }

    connect_schema describe_fields(const type& source, int depth) {
        connect_schema schema("struct");
        for (const field& member : source.fields)
            schema.add(member.name, describe(*member.what, {member.fallback ? &*member.fallback : nullptr}, depth));
        for (const type* branch : source.inner) {
            if (branch->kind == kind::null) continue;
            if (std::ranges::count(source.inner, branch->short_name(), &type::short_name) > 1)
                throw invalid("two branches of a union are named " + std::string(branch->short_name()));
            schema.add(branch->short_name(), describe(*branch, {nullptr, true}, depth));
        }
        return schema;
    }

    std::size_t text_size_ = 0;  // an estimate for what has been described
};

}  // namespace

std::string to_connect_schema(const type& root) {
    std::string text;
    types::append_connect_schema(text, describer().describe(root, {}, 0));
    return text;
}

}  // namespace mqb::schema_registry::avro
