// Derives an Avro schema from a Connect schema. Properties keep the converter's order, so that a registry finds the same schema id.
#include "connect.hpp"
#include "json_tree.hpp"
#include "support/json_of.hpp"

#include <mqb/sdk/base64.hpp>

#include <algorithm>

namespace mqb::schema_registry::avro {

namespace {

using sdk::json_kind;
using sdk::json_value;

const json_value& part_of(const json_value& schema, const std::string& name) {
    const json_value* const part = schema.find(name);
    if (!part) throw invalid("a Connect schema has no `" + name + '`');
    return *part;
}

bool is_optional(const json_value& schema) {
    const json_value* const flag = schema.find("optional");
    return flag && flag->boolean;
}

const json_value* default_of(const json_value& schema) {
    const json_value* const value = schema.find("default");
    return value && !value->is(json_kind::null) ? value : nullptr;
}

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
    for (const char c : bytes.substr(0, *size)) {
        const auto byte = static_cast<unsigned char>(c);
        if (byte >= 0x80) text += static_cast<char>(0xc0 | byte >> 6);
        text += byte >= 0x80 ? static_cast<char>(byte & 0xbf) : c;
    }
    return text;
}

json_value avro_default(const json_value& schema, json_value value) {
    const std::string type = text_at(schema, "type");
    if (type == "bytes" && value.is(json_kind::text)) value.text = latin1_of_base64(value.text);
    const bool is_whole = value.is(json_kind::number) && value.text.find_first_of(".eE") == std::string::npos;
    if (is_whole && (type == "float" || type == "double")) value.text += ".0";
    if (type == "map" && !value.items.empty()) throw invalid("a map whose keys are not strings cannot have a default");
    for (json_value& item : value.items) item = avro_default(part_of(schema, "items"), std::move(item));
    for (sdk::json_member& member : value.members) {
        if (type == "map") {
            member.value = avro_default(part_of(schema, "values"), std::move(member.value));
            continue;
        }
        const auto& fields = part_of(schema, "fields").items;
        const auto field = std::ranges::find(fields, member.name, [](const json_value& item) { return text_at(item, "field"); });
        if (field != fields.end()) member.value = avro_default(*field, std::move(member.value));
    }
    return value;
}

json_value integer_parameter(const json_value& schema, const std::string& name, int fallback) {
    const std::string text = text_at(part_of(schema, "parameters"), name);
    const std::optional<int> number = text.empty() ? fallback : json_node(json_kind::number, text).as_integer<int>();
    if (!number) throw invalid("the parameter `" + name + "` of a decimal is not an integer");
    return json_node(json_kind::number, std::to_string(*number));
}

void add_properties(const json_value& schema, json_value& result) {
    const std::string name = text_at(schema, "name");
    if (name == connect_decimal) {
        add_member(result, "scale", integer_parameter(schema, "scale", 0));
        add_member(result, "precision", integer_parameter(schema, "connect.decimal.precision", default_precision));
    }
    copy_member(schema, "doc", result, "connect.doc");
    copy_member(schema, "version", result, "connect.version");
    copy_member(schema, "parameters", result, "connect.parameters");
    if (const json_value* const value = default_of(schema)) add_member(result, "connect.default", avro_default(schema, *value));
    copy_member(schema, "name", result, "connect.name");
    if (const std::string type = text_at(schema, "type"); type == "int8" || type == "int16") add_text(result, "connect.type", type);
    for (const connect_type& logical : connect_logical_types)
        if (logical.connect == name) add_text(result, "logicalType", logical.avro);
}

// `space` is the namespace of the enclosing record.
class deriver {
public:
    json_value derive(const json_value& schema, const std::string& space) {
        const bool is_union = text_at(schema, "name") == connect_union;
        if (!is_union && !is_optional(schema)) return derive_required(schema, space);
        json_value choice = json_node(json_kind::array);
        if (is_union) {
            for (const json_value& branch : part_of(schema, "fields").items) choice.items.push_back(derive_required(branch, space));
        } else {
            choice.items.push_back(derive_required(schema, space));
        }
        // A default must fit the first branch.
        const bool is_null_last = !is_union && default_of(schema);
        if (is_optional(schema))
            choice.items.insert(is_null_last ? choice.items.end() : choice.items.begin(), json_node(json_kind::text, "null"));
        return choice;
    }

private:
    json_value derive_required(const json_value& schema, const std::string& space) {
        const std::string type = text_at(schema, "type");
        json_value result;
        if (type == "struct") {
            result = derive_record(text_at(schema, "name"), part_of(schema, "fields"), space);
            if (result.is(json_kind::text)) return result;
        } else if (type == "map") {
            result = derive_map(schema, space);
        } else if (type == "array") {
            add_text(result, "type", type);
            add_member(result, "items", derive(part_of(schema, "items"), space));
        } else {
            const auto* const known = std::ranges::find(connect_primitives, type, &connect_type::connect);
            if (known == std::end(connect_primitives)) throw invalid('`' + type.substr(0, 100) + "` is not a type of Kafka Connect");
            add_text(result, "type", known->avro);
        }
        add_properties(schema, result);
        if (result.members.size() == 1) return result.members[0].value;
        return result;
    }

    json_value derive_map(const json_value& schema, const std::string& space) {
        const json_value& keys = part_of(schema, "keys");
        json_value result;
        if (text_at(keys, "type") == "string" && !is_optional(keys)) {
            add_text(result, "type", "map");
            add_member(result, "values", derive(part_of(schema, "values"), space));
            return result;
        }
        json_value fields = json_node(json_kind::array);
        add_text(fields.items.emplace_back(keys), "field", "key");
        add_text(fields.items.emplace_back(part_of(schema, "values")), "field", "value");
        const std::string name = text_at(schema, "name");
        json_value entry = derive_record(name.empty() ? "io.confluent.connect.avro.MapEntry" : name, fields, space);
        if (!name.empty() && entry.is(json_kind::object)) add_text(entry, "connect.internal.type", "MapEntry");
        add_text(result, "type", "array");
        add_member(result, "items", std::move(entry));
        return result;
    }

    // Returns only the name of a record that is already defined.
    json_value derive_record(std::string name, const json_value& fields, const std::string& space) {
        std::string definition;
        definition += support::json_of(fields);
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
        for (const json_value& field : fields.items) list.items.push_back(derive_field(field, own_space));
        add_member(record, "fields", std::move(list));
        return record;
    }

    json_value derive_field(const json_value& schema, const std::string& space) {
        const std::string name = text_at(schema, "field");
        check_name(name);
        json_value field;
        add_text(field, "name", name);
        add_member(field, "type", derive(schema, space));
        const json_value* const value = default_of(schema);
        if (value && text_at(schema, "name") != connect_union)
            add_member(field, "default", avro_default(schema, *value));
        else if (is_optional(schema))
            add_member(field, "default", {});
        return field;
    }

    std::map<std::string, std::string> definitions_;  // the fields of each record, by name
    std::map<std::string, std::size_t> unnamed_;      // the number of each unnamed struct, by its fields
};

}  // namespace

derived_schema from_connect_schema(std::string_view json) {
    if (json.size() > 1 << 20) throw invalid("the Connect schema is larger than 1 MiB");
    const json_value schema = read_json_tree(json);
    if (!schema.is(json_kind::object)) throw invalid("the message has no Connect schema");
    derived_schema result;
    result.text += support::json_of(deriver().derive(schema, ""));
    if (text_at(schema, "type") != "struct") return result;
    result.record_name = text_at(schema, "name");
    if (result.record_name.empty()) result.record_name = unnamed_struct;
    return result;
}

}  // namespace mqb::schema_registry::avro
