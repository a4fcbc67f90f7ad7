#include "document_id.hpp"

#include "changes/loose_json.hpp"
#include "json/text.hpp"

#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::elasticsearch {

namespace {

void check_key_depth(int depth) {
    constexpr int max_depth = 8;
    if (depth > max_depth) throw sdk::rejected("the document's id has more than ", max_depth, " levels");
}

void append_canonical(const json::node& value, int depth, std::string& id) {
    check_key_depth(depth);
    if (value.is_string()) return sdk::append_json_text(id, value.text);
    if (!value.is_object() && !value.is_array()) {
        id += value.raw;
        return;
    }
    json::nodes children = children_of(value);
    if (value.is_object()) std::ranges::sort(children, {}, &json::node::name);
    id += value.raw.front();
    for (const json::node& child : children) {
        if (value.is_object())
            json::begin_member(id, child.name);
        else
            json::begin_element(id);
        append_canonical(child, depth + 1, id);
    }
    id += value.raw.back();
}

std::string id_of_value(const json::node& value, int depth) {
    check_key_depth(depth);
    if (value.is_null()) return {};
    if (!value.is_object() && !value.is_array()) return std::string(value.text);
    const json::nodes children = children_of(value);
    if (children.empty()) return {};
    if (value.is_object() && children.size() == 1 && children.front().name.starts_with('$'))
        return id_of_value(children.front(), depth + 1);
    std::string id;
    append_canonical(value, depth, id);
    return id;
}

std::string id_below(const json::node& object, std::string_view path) {
    for (const json::node& field : object) {
        if (!path.starts_with(field.name)) continue;
        const std::string_view rest = path.substr(field.name.size());
        if (rest.empty()) return id_of_value(field, 0);
        if (rest.starts_with('.') && field.is_object()) return id_below(field, rest.substr(1));
    }
    return {};
}

}  // namespace

std::string id_of_key(json::document_pool& json, std::string_view key) {
    const json::node value = changes::read_key(json, key);
    const json::nodes fields = children_of(value);
    return id_of_value(value.is_object() && fields.size() == 1 ? fields.front() : value, 0);
}

std::string id_at_path(json::document_pool& json, std::string_view object, std::string_view path) {
    return object.empty() ? "" : id_below(json.read(object), path);
}

}  // namespace mqb::elasticsearch
