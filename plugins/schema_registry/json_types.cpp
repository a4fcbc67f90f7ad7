#include "json_types.hpp"

#include "json/document.hpp"
#include "types/notation.hpp"

namespace mqb::schema_registry {

namespace {

// Empty unless the schema has one type besides null.
std::string_view single_type_of(const json::node& schema) {
    const json::node names = schema["type"];
    std::string_view single = names.string();
    for (const json::node name : names) {
        if (name.text == "null") continue;
        if (!single.empty()) return {};
        single = name.text;
    }
    return single;
}

types::field stated_type(const json::node& schema, int& fields_left) {
    using types::type_kind;
    const std::string_view name = single_type_of(schema);
    --fields_left;
    if (name == "boolean") return {.type = {type_kind::boolean}};
    if (name == "integer") return {.type = {type_kind::signed_integer, 64}};
    if (name == "number") return {.type = {type_kind::floating, 64}};
    if (name == "string") return {.type = {type_kind::string}};
    if (name == "array" && !schema["prefixItems"].exists()) return types::list_of(stated_type(schema["items"], fields_left));
    if (name != "object") return {};
    types::field object = types::object_of({});
    for (const json::node property : schema["properties"]) {
        if (fields_left <= 0 || object.find(property.name) != nullptr) return {};
        object.children.push_back(stated_type(property, fields_left));
        object.children.back().name = property.name;
    }
    if (!object.children.empty()) return object;
    const json::node values = schema["additionalProperties"];
    if (!values.is_object() || schema["patternProperties"].exists()) return {};
    return types::map_of(stated_type(values, fields_left));
}

}  // namespace

std::string json_schema_types(std::string_view schema) {
    int fields_left = 4096;
    json::document document;
    const types::field root = stated_type(document.try_read(schema), fields_left);
    return root.type.kind == types::type_kind::unknown ? "" : types::notation_of(root);
}

}  // namespace mqb::schema_registry
