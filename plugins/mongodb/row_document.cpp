#include "row_document.hpp"

#include "exact_number.hpp"
#include "extended_json.hpp"

namespace mqb::mongodb {

namespace {

value scalar_of_node(const json::node& node) {
    if (node.is_null()) return nullptr;
    if (node.is_string()) return node.text;
    return node.is_number() ? exact_number(node.raw) : value(node.raw == "true");
}

document document_of_node(const json::node& parent, int depth) {
    constexpr int max_depth = 180;
    if (depth > max_depth) throw sdk::rejected("the row is nested more than ", max_depth, " levels deep");
    document result = parent.is_array() ? document::array() : document();
    std::size_t index = 0;
    for (const json::node& child : parent) {
        const std::string name = parent.is_array() ? std::to_string(index++) : std::string(child.name);
        if (name.find('\0') != std::string::npos) throw sdk::rejected("BSON does not allow U+0000 in a key");
        if (child.is_object() || child.is_array())
            result.add(name, document_of_node(child, depth + 1));
        else
            result.add(name, scalar_of_node(child));
    }
    return result;
}

bool is_pair_of_strings(value object, const char* first, const char* second) {
    if (!object[first].is(BSON_TYPE_UTF8) || !object[second].is(BSON_TYPE_UTF8)) return false;
    return bson_count_keys(document::copy_of(object).get()) == 2;
}

document without_legacy_forms(value parent) {
    document result = parent.is(BSON_TYPE_ARRAY) ? document::array() : document();
    parent.each([&](std::string_view name, value child) {
        const auto add_as = [&](std::string_view form, const document& content) {
            result.add(name, parsed_json(json_of(document{{form, content}})).get());
        };
        if (is_pair_of_strings(child, "$binary", "$type"))
            add_as("$binary", {{"base64", child["$binary"]}, {"subType", child["$type"]}});
        else if (is_pair_of_strings(child, "$regex", "$options"))
            add_as("$regularExpression", {{"pattern", child["$regex"]}, {"options", child["$options"]}});
        else if (child.has_members())
            result.add(name, without_legacy_forms(child));
        else
            result.add(name, child);
    });
    return result;
}

}  // namespace

document document_of_row(json::document_pool& json, std::string_view row) {
    json.clear();
    const json::node root = json.read(row, "the row or its key");
    if (!root.is_object()) throw sdk::rejected("the row or its key is not a JSON object");
    return document_of_node(root, 0);
}

document document_of_legacy_json(std::string_view text) { return without_legacy_forms(parsed_json(text, fractions::doubles).object()); }

}  // namespace mqb::mongodb
