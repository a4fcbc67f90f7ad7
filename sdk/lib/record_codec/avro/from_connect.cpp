// Derives an Avro schema from a Connect schema. Properties keep the converter's order, so that a registry finds the same schema id.
#include "connect.hpp"
#include "json_tree.hpp"
#include "support/json_of.hpp"

#include <mqb/base/utf8.hpp>
#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::schema_registry::avro {

namespace {

using sdk::json_kind;
using sdk::json_value;

// Like Avro's Java library, it allows letters outside ASCII.
void check_name(const std::string& name) {
    const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
    const auto is_allowed = [&](char c) {
        return is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || static_cast<unsigned char>(c) >= 0x80;
    };
    if (name.empty() || is_digit(name[0]) || !std::ranges::all_of(name, is_allowed))
        throw invalid('`' + name.substr(0, 100) + "` is not a valid Avro name; rename it to letters, digits and underscores");
}

std::string latin1_of_base64(const std::string& base64) {
    std::string bytes(base64.size(), '\0');
    const auto size = sdk::read_base64(bytes.data(), base64);
    if (!size) throw invalid("a default for bytes is not base64");
    std::string text;
    for (const char byte : bytes.substr(0, *size)) base::append_code_point(text, static_cast<unsigned char>(byte));
    return text;
}

json_value avro_default(const connect_schema& schema, json_value value) {
    const std::string& type = schema.type;
    if (type == "bytes" && value.is(json_kind::text)) value.text = latin1_of_base64(value.text);
    const bool is_whole = value.is(json_kind::number) && value.text.find_first_of(".eE") == std::string::npos;
    if (is_whole && (type == "float" || type == "double")) value.text += ".0";
    if (type == "map" && !value.items.empty()) throw invalid("a map whose keys are not strings cannot have a default");
    const bool is_misplaced_object = !value.members.empty() && type != "map" && type != "struct";
    if (is_misplaced_object || (!value.items.empty() && type != "array")) throw invalid("a default is not of its type " + type);
    for (json_value& item : value.items) item = avro_default(*schema.items, std::move(item));
    for (sdk::json_member& member : value.members) {
        const connect_schema* const inner = type == "map" ? schema.items.get() : schema.find(member.name);
        if (inner) member.value = avro_default(*inner, std::move(member.value));
    }
    return value;
}

json_value integer_parameter(const connect_schema& schema, const std::string& name, int fallback) {
    if (schema.parameters.is(json_kind::null)) throw invalid("the Connect schema of a decimal has no `parameters`");
    const std::optional<int> number = schema.parameter(name).empty() ? fallback : schema.integer_parameter(name);
    if (!number) throw invalid("the parameter `" + name + "` of a decimal is not an integer");
    return json_node(json_kind::number, std::to_string(*number));
}

void add_properties(const connect_schema& schema, json_value& result) {
    const std::string& name = schema.name;
    if (name == connect_decimal) {
        add_member(result, "scale", integer_parameter(schema, "scale", 0));
        add_member(result, "precision", integer_parameter(schema, "connect.decimal.precision", default_precision));
    }
    if (!schema.doc.is(json_kind::null)) add_member(result, "connect.doc", schema.doc);
    if (!schema.version.is(json_kind::null)) add_member(result, "connect.version", schema.version);
    if (!schema.parameters.is(json_kind::null)) add_member(result, "connect.parameters", schema.parameters);
    if (schema.has_default()) add_member(result, "connect.default", avro_default(schema, schema.default_value));
    if (!name.empty()) add_text(result, "connect.name", name);
    if (schema.type == "int8" || schema.type == "int16") add_text(result, "connect.type", schema.type);
    for (const connect_type& logical : connect_logical_types)
        if (logical.connect == name) add_text(result, "logicalType", logical.avro);
}

// `space` is the namespace of the enclosing record.
class deriver {
public:
    json_value derive(const connect_schema& schema, const std::string& space) {
        const bool is_union = schema.type == "struct" && schema.name == connect_union;
        if (!is_union && !schema.is_optional) return derive_required(schema, space);
        json_value choice = json_node(json_kind::array);
        if (is_union) {
            for (const types::connect_field& branch : schema.fields) choice.items.push_back(derive_required(*branch.schema, space));
        } else {
            choice.items.push_back(derive_required(schema, space));
        }
        // A default must fit the first branch.
        const bool is_null_last = !is_union && schema.has_default();
        if (schema.is_optional)
            choice.items.insert(is_null_last ? choice.items.end() : choice.items.begin(), json_node(json_kind::text, "null"));
        return choice;
    }

private:
    json_value derive_required(const connect_schema& schema, const std::string& space) {
        const std::string& type = schema.type;
        json_value result;
        if (type == "struct") {
            result = derive_record(schema.name, schema.fields, space);
            if (result.is(json_kind::text)) return result;
        } else if (type == "map") {
            result = derive_map(schema, space);
        } else if (type == "array") {
            add_text(result, "type", type);
            add_member(result, "items", derive(*schema.items, space));
        } else {
            add_text(result, "type", std::ranges::find(connect_primitives, type, &connect_type::connect)->avro);
        }
        add_properties(schema, result);
        if (result.members.size() == 1) return result.members[0].value;
        return result;
    }

    json_value derive_map(const connect_schema& schema, const std::string& space) {
        json_value result;
        if (schema.keys->type == "string" && !schema.keys->is_optional) {
            add_text(result, "type", "map");
            add_member(result, "values", derive(*schema.items, space));
            return result;
        }
        const std::vector<types::connect_field> fields{{"key", schema.keys}, {"value", schema.items}};
        const std::string& name = schema.name;
        json_value entry = derive_record(name.empty() ? "io.confluent.connect.avro.MapEntry" : name, fields, space);
        if (!name.empty() && entry.is(json_kind::object)) add_text(entry, "connect.internal.type", "MapEntry");
        add_text(result, "type", "array");
        add_member(result, "items", std::move(entry));
        return result;
    }

    // Returns only the name of a record that is already defined.
    json_value derive_record(std::string name, const std::vector<types::connect_field>& fields, const std::string& space) {
        std::string definition;
        for (const types::connect_field& field : fields) types::append_connect_schema(definition.append(field.name), *field.schema);
        if (name.empty()) {
            const std::size_t number = unnamed_.try_emplace(definition, unnamed_.size() + 1).first->second;
            name = std::string(unnamed_struct) + (number == 1 ? "" : std::to_string(number));
        }
        const std::size_t dot = name.rfind('.');
        const std::string own_space = dot == std::string::npos ? "" : name.substr(0, dot);
        const std::string short_name = name.substr(dot + 1);
        check_name(short_name);
        const auto [known, is_new] = definitions_.try_emplace(name, definition);
        if (known->second != definition) throw invalid("two different structs are named `" + name.substr(0, 100) + '`');
        if (!is_new) return json_node(json_kind::text, own_space == space ? short_name : name);
        json_value record;
        add_text(record, "type", "record");
        add_text(record, "name", short_name);
        if (own_space != space) add_text(record, "namespace", own_space);
        json_value list = json_node(json_kind::array);
        for (const types::connect_field& field : fields) list.items.push_back(derive_field(field.name, *field.schema, own_space));
        add_member(record, "fields", std::move(list));
        return record;
    }

    json_value derive_field(const std::string& name, const connect_schema& schema, const std::string& space) {
        check_name(name);
        json_value field;
        add_text(field, "name", name);
        add_member(field, "type", derive(schema, space));
        if (schema.has_default() && schema.name != connect_union)
            add_member(field, "default", avro_default(schema, schema.default_value));
        else if (schema.is_optional)
            add_member(field, "default", {});
        return field;
    }

    std::map<std::string, std::string> definitions_;  // the fields of each record, by name
    std::map<std::string, std::size_t> unnamed_;      // the number of each unnamed struct, by its fields
};

}  // namespace

derived_schema from_connect_schema(std::string_view json) try {
    if (json.size() > 1 << 20) throw invalid("the Connect schema is larger than 1 MiB");
    const json_value tree = read_json_tree(json);
    if (!tree.is(json_kind::object)) throw invalid("the message has no Connect schema");
    const connect_schema schema = types::read_connect_schema(tree);
    derived_schema result;
    result.text += support::json_of(deriver().derive(schema, ""));
    if (schema.type != "struct") return result;
    result.record_name = schema.name;
    if (result.record_name.empty()) result.record_name = unnamed_struct;
    return result;
} catch (const sdk::failure& error) { throw invalid(error.what()); }

}  // namespace mqb::schema_registry::avro
