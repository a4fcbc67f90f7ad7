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

json_value annotations_of(const type& source, const json_value* fallback) {
    json_value result;
    const std::string_view logical = logical_name(source);
    std::string name = logical.empty() ? text_at(source.properties, "connect.name") : std::string(logical);
    if (name.empty() && !source.declared_name.starts_with(unnamed_struct)) name = source.declared_name;
    if (source.is_struct) name = connect_union;
    if (!name.empty()) add_text(result, "name", name);
    if (logical.empty())
        copy_member(source.properties, "connect.version", result, "version");
    else
        add_member(result, "version", json_node(json_kind::number, "1"));
    copy_member(source.properties, "connect.doc", result, "doc");
    if (json_value parameters = parameters_of(source); !parameters.members.empty()) add_member(result, "parameters", std::move(parameters));
    if (!fallback) fallback = source.properties.find("connect.default");
    if (!fallback || fallback->is(json_kind::null)) return result;
    if (json_value value = connect_default(source, *fallback); !value.is(json_kind::null)) add_member(result, "default", std::move(value));
    return result;
}

class describer {
public:
    explicit describer(std::string& text) noexcept : text_(text) {}

    // How a type is used in its parent.
    struct usage {
        std::string_view field = {};
        const json_value* fallback = nullptr;
        bool is_optional = false;
    };

    void describe(const type& source, usage use, int depth) {
        constexpr int max_levels = 60;
        if (depth > max_levels || text_.size() > 4 << 20)
            throw invalid("it is recursive or too large for a Connect schema; remove connect_schema");
        if (source.kind == kind::choice && std::ranges::count(source.inner, kind::null, &type::kind) != 0) use.is_optional = true;
        if (source.kind == kind::choice && !source.is_struct)
            return describe(*source.inner[source.inner[0]->kind == kind::null ? 1 : 0], use, depth + 1);
        describe_content(source, depth + 1);
        text_ += use.is_optional ? R"(,"optional":true)" : R"(,"optional":false)";
        json_value annotations = annotations_of(source, use.fallback);
        if (!use.field.empty()) add_text(annotations, "field", use.field);
        for (const sdk::json_member& member : annotations.members) {
            text_ += ",\"" + member.name + "\":";
            text_ += support::json_of(member.value);
        }
        text_ += '}';
    }

private:
    void describe_content(const type& source, int depth) {
        if (source.is_pair) throw invalid("a map entry is outside an array");
        if (source.kind == kind::record || source.is_struct) return describe_fields(source, depth);
        if (source.kind == kind::array && source.inner[0]->is_pair) return describe_pairs(*source.inner[0], depth);
        if (source.kind == kind::array)
            text_ += R"({"type":"array","items":)";
        else if (source.kind == kind::map)
            text_ += R"({"type":"map","keys":{"type":"string","optional":false},"values":)";
        else
            text_ += R"({"type":")" + scalar_name(source) + '"';
        if (!source.inner.empty()) describe(*source.inner[0], {}, depth);
    }

    void describe_pairs(const type& entry, int depth) {
        text_ += R"({"type":"map","keys":)";
        const std::size_t start = text_.size();
        describe(*entry.fields[0].what, {}, depth);
        if (std::string_view(text_).substr(start).starts_with(R"({"type":"string")"))
            throw invalid("a map with optional string keys is not supported");
        text_ += R"(,"values":)";
        describe(*entry.fields[1].what, {}, depth);
    }

    void describe_fields(const type& source, int depth) {
        text_ += R"({"type":"struct","fields":[)";
        for (const field& member : source.fields) {
            if (text_.back() != '[') text_ += ',';
            describe(*member.what, {member.name, member.fallback ? &*member.fallback : nullptr}, depth);
        }
        for (const type* branch : source.inner) {
            if (branch->kind == kind::null) continue;
            if (std::ranges::count(source.inner, branch->short_name(), &type::short_name) > 1)
                throw invalid("two branches of a union are named " + std::string(branch->short_name()));
            if (text_.back() != '[') text_ += ',';
            describe(*branch, {branch->short_name(), nullptr, true}, depth);
        }
        text_ += ']';
    }

    std::string& text_;
};

}  // namespace

std::string to_connect_schema(const type& root) {
    std::string text;
    describer(text).describe(root, {}, 0);
    return text;
}

}  // namespace mqb::schema_registry::avro
