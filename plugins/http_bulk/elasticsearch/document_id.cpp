#include "document_id.hpp"

#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::elasticsearch {

namespace {

void check_key_depth(int depth) {
    constexpr int max_depth = 8;
    if (depth > max_depth) throw sdk::rejected("the document's id has more than ", max_depth, " levels");
}

void append_canonical(changes::json_parser& json, const changes::json_node& value, int depth, std::string& id) {
    check_key_depth(depth);
    if (value.is_string()) return sdk::append_json_text(id, value.text);
    if (!value.is_object() && !value.is_array()) {
        id += value.raw;
        return;
    }
    changes::json_nodes children = json.children(value);
    if (value.is_object()) std::ranges::sort(children, {}, &changes::json_node::name);
    id += value.raw.front();
    for (const changes::json_node& child : children) {
        if (value.is_object())
            changes::begin_member(id, child.name);
        else
            changes::begin_element(id);
        append_canonical(json, child, depth + 1, id);
    }
    id += value.raw.back();
}

std::string id_of_value(changes::json_parser& json, const changes::json_node& value, int depth) {
    check_key_depth(depth);
    if (value.is_null()) return {};
    if (!value.is_object() && !value.is_array()) return std::string(value.text);
    const changes::json_nodes children = json.children(value);
    if (children.empty()) return {};
    if (value.is_object() && children.size() == 1 && children.front().name.starts_with('$'))
        return id_of_value(json, children.front(), depth + 1);
    std::string id;
    append_canonical(json, value, depth, id);
    return id;
}

}  // namespace

std::string id_of_key(changes::json_parser& json, std::string_view key) {
    const changes::json_node value = json.parse(key);
    const changes::json_nodes fields = json.children(value);
    return id_of_value(json, value.is_object() && fields.size() == 1 ? fields.front() : value, 0);
}

std::string id_at_path(changes::json_parser& json, std::string_view object, std::string_view path) {
    for (const changes::json_node& field : json.children(json.parse(object))) {
        if (!path.starts_with(field.name)) continue;
        const std::string_view rest = path.substr(field.name.size());
        if (rest.empty()) return id_of_value(json, field, 0);
        if (rest.starts_with('.') && field.is_object()) return id_at_path(json, field.raw, rest.substr(1));
    }
    return {};
}

}  // namespace mqb::elasticsearch
