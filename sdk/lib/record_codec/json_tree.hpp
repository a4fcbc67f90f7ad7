// JSON trees as codecs read and build them.
#pragma once

#include "json/tree.hpp"

#include <mqb/sdk/json.hpp>

namespace mqb::schema_registry {

// Keeps repeated keys. Throws invalid.
sdk::json_value read_json_tree(std::string_view text);
// The same in the memory of the reader.
const sdk::json_value& read_json_tree(std::string_view text, json::tree_reader& reader);

// The two members of a record of Kafka Connect's JSON converter, as JSON text.
struct connect_envelope {
    std::string schema, payload;
};
// Throws invalid, with the requirement as its text.
connect_envelope split_envelope(std::string_view text, const char* requirement);

// The value of a member that is a string, or empty.
inline std::string text_at(const sdk::json_value& object, std::string_view key) {
    const sdk::json_value* const found = object.find(key);
    return found && found->is(sdk::json_kind::text) ? found->text : std::string();
}

inline sdk::json_value json_node(sdk::json_kind kind, std::string_view text = {}) {
    sdk::json_value node;
    node.kind = kind;
    node.text = text;
    return node;
}
inline void add_member(sdk::json_value& object, std::string_view name, sdk::json_value value) {
    object.kind = sdk::json_kind::object;
    object.members.push_back({std::string(name), std::move(value)});
}
inline void add_text(sdk::json_value& object, std::string_view name, std::string_view text) {
    add_member(object, name, json_node(sdk::json_kind::text, text));
}

}  // namespace mqb::schema_registry
