#include "types/connect_schema.hpp"

#include "json/text.hpp"

#include <mqb/base/text.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::types {

namespace {

const sdk::json_value& schema_property(const sdk::json_value& object, std::string_view name) {
    static const sdk::json_value absent;
    const sdk::json_value* const found = object.find(name);
    return found != nullptr ? *found : absent;
}

void require_schema_parts(const sdk::json_value& json) {
    constexpr std::string_view names[] = {"boolean", "int8",  "int16",  "int32", "int64", "float",
                                          "double",  "bytes", "string", "array", "map",   "struct"};
    const std::string& type = schema_property(json, "type").text;
    if (std::ranges::count(names, type) == 0) throw sdk::rejected("a schema has a missing or unknown `type`");
    if (type != "struct") return;
    const sdk::json_value& fields = schema_property(json, "fields");
    if (!fields.is(sdk::json_kind::array)) throw sdk::rejected("the schema of a struct has no `fields`");
    for (const sdk::json_value& member : fields.items)
        if (!schema_property(member, "field").is(sdk::json_kind::text)) throw sdk::rejected("the schema of a field has no name in `field`");
}

void append_schema_fields(std::string& to, const connect_schema& schema, string_writer append_string) {
    to += R"(,"fields":[)";
    for (const connect_field& member : schema.fields) {
        json::begin_element(to);
        append_connect_schema(to, *member.schema, append_string);
        to.back() = ',';
        append_string(to.append(R"("field":)"), member.name);
        to += '}';
    }
    to += ']';
}

}  // namespace

connect_schema::connect_schema(std::string_view type_name, presence use, std::string_view logical_name, int version_number)
    : type(type_name), is_optional(use == presence::optional), name(logical_name) {
    if (version_number == 0) return;
    version.kind = sdk::json_kind::number;
    version.text = std::to_string(version_number);
}

connect_schema& connect_schema::add(std::string_view field_name, connect_schema schema) {
    fields.push_back({std::string(field_name), std::make_shared<connect_schema>(std::move(schema))});
    return *this;
}

connect_schema& connect_schema::required(std::string_view field_name, std::string_view type_name) {
    return add(field_name, connect_schema(type_name));
}

connect_schema& connect_schema::optional(std::string_view field_name, std::string_view type_name) {
    return add(field_name, connect_schema(type_name, presence::optional));
}

void connect_schema::add_parameter(std::string_view key, std::string_view text) {
    parameters.kind = sdk::json_kind::object;
    parameters.members.push_back({std::string(key), string_value(text)});
}

const connect_schema* connect_schema::find(std::string_view field_name) const noexcept {
    const auto found = std::ranges::find(fields, field_name, &connect_field::name);
    return found == fields.end() ? nullptr : found->schema.get();
}

std::string_view connect_schema::parameter(std::string_view key) const noexcept { return schema_property(parameters, key).text; }

std::optional<int> connect_schema::integer_parameter(std::string_view key) const noexcept {
    return base::parse_integer<int>(parameter(key));
}

connect_schema connect_array(connect_schema items, presence use) {
    connect_schema array("array", use);
    array.items = std::make_shared<connect_schema>(std::move(items));
    return array;
}

connect_schema connect_map(connect_schema keys, connect_schema values, presence use) {
    connect_schema map("map", use);
    map.keys = std::make_shared<connect_schema>(std::move(keys));
    map.items = std::make_shared<connect_schema>(std::move(values));
    return map;
}

sdk::json_value string_value(std::string_view text) {
    sdk::json_value value;
    value.kind = sdk::json_kind::text;
    value.text = text;
    return value;
}

connect_schema read_connect_schema(const sdk::json_value& json, const connect_reading& rules) {
    if (!rules.is_lenient) require_schema_parts(json);
    const auto read_part = [&](const sdk::json_value& part) { return std::make_shared<connect_schema>(read_connect_schema(part, rules)); };
    connect_schema schema(schema_property(json, "type").text);
    schema.is_optional = schema_property(json, "optional").boolean;
    schema.name = schema_property(json, "name").text;
    schema.version = schema_property(json, "version");
    schema.doc = schema_property(json, "doc");
    schema.parameters = schema_property(json, "parameters");
    schema.default_value = schema_property(json, "default");
    if (schema.type == "array") {
        schema.items = read_part(schema_property(json, "items"));
    } else if (schema.type == "map") {
        schema.keys = read_part(schema_property(json, "keys"));
        schema.items = read_part(schema_property(json, "values"));
    } else if (schema.type == "struct") {
        for (const sdk::json_value& member : schema_property(json, "fields").items) {
            connect_schema_ptr part = read_part(member);
            schema.fields.push_back({schema_property(member, "field").text, std::move(part)});
        }
    }
    if (schema.has_default() && rules.on_default) rules.on_default(schema);
    return schema;
}

void append_connect_schema(std::string& to, const connect_schema& schema, string_writer append_string) {
    const auto append_property = [&](std::string_view name, const sdk::json_value& value) {
        if (value.is(sdk::json_kind::null)) return;
        json::begin_member(to, name);
        append_connect_value(to, value, append_string);
    };
    append_string(to.append(R"({"type":)"), schema.type);
    if (schema.keys) append_connect_schema(to.append(R"(,"keys":)"), *schema.keys, append_string);
    if (schema.items) append_connect_schema(to.append(schema.keys ? R"(,"values":)" : R"(,"items":)"), *schema.items, append_string);
    if (schema.type == "struct") append_schema_fields(to, schema, append_string);
    to += schema.is_optional ? R"(,"optional":true)" : R"(,"optional":false)";
    if (!schema.name.empty()) append_string(to.append(R"(,"name":)"), schema.name);
    append_property("version", schema.version);
    append_property("doc", schema.doc);
    append_property("parameters", schema.parameters);
    append_property("default", schema.default_value);
    to += '}';
}

void append_connect_value(std::string& to, const sdk::json_value& value, string_writer append_string) {
    switch (value.kind) {
        case sdk::json_kind::null: to += "null"; break;
        case sdk::json_kind::boolean: to += value.boolean ? "true" : "false"; break;
        case sdk::json_kind::number: to += value.text; break;
        case sdk::json_kind::text: append_string(to, value.text); break;
        case sdk::json_kind::array:
            to += '[';
            for (const sdk::json_value& item : value.items) {
                json::begin_element(to);
                append_connect_value(to, item, append_string);
            }
            to += ']';
            break;
        case sdk::json_kind::object:
            to += '{';
            for (const sdk::json_member& member : value.members) {
                json::begin_element(to);
                append_string(to, member.name);
                to += ':';
                append_connect_value(to, member.value, append_string);
            }
            to += '}';
    }
}

std::string connect_record_prefix(const connect_schema& schema, string_writer append_string) {
    std::string prefix = R"({"schema":)";
    append_connect_schema(prefix, schema, append_string);
    prefix += R"(,"payload":)";
    return prefix;
}

}  // namespace mqb::types
