#include "json_tree.hpp"

#include "codec.hpp"

#include <mqb/sdk/status.hpp>

namespace mqb::schema_registry {

sdk::json_value read_json_tree(std::string_view text) {
    try {
        return json::read_tree(text, "the text");
    } catch (const sdk::failure& error) { throw invalid(error.what()); }
}

const sdk::json_value& read_json_tree(std::string_view text, json::tree_reader& reader) try {
    return reader.read_with_repeated_keys(text, "the text");
} catch (const sdk::failure& error) { throw invalid(error.what()); }

connect_envelope split_envelope(std::string_view text, const char* requirement) try {
    json::document document({.levels = 1});
    const json::node root = document.try_read(text);
    if (!root.exists()) throw invalid(sdk::join(requirement, ". The payload is not valid JSON: ", document.fault()));
    if (root.size() != 2 || !root["schema"].exists() || !root["payload"].exists()) throw invalid(requirement);
    return {std::string(root["schema"].raw), std::string(root["payload"].raw)};
} catch (const sdk::failure& error) { throw invalid(error.what()); }

}  // namespace mqb::schema_registry
