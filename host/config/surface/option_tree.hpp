// Reads and edits the options of one component by dotted names, and converts them for expressions.
#pragma once

#include "host/config/node.hpp"
#include "host/config/surface/surface.hpp"

namespace mqb::config {

[[nodiscard]] node_ptr scalar_node(std::string text, position at);
[[nodiscard]] node_ptr with_text(const node_ptr& value, std::string text);
[[nodiscard]] node_ptr node_of_json(const boost::json::value& value, position at);
// Scalars get the type that the schema asks for, and durations count milliseconds.
// An entry also appears under the name with which it was written.
[[nodiscard]] boost::json::value json_of_node(const node& value, const schema* against);

[[nodiscard]] const entry* find_entry(const node& map, std::string_view dotted) noexcept;
// Replaces the entry or adds it, with the maps around it. Does nothing if one of these is another kind of value.
void put_entry(node& map, std::string_view dotted, entry value);
// Also removes a map around it that becomes empty.
void erase_entry(node& map, std::string_view dotted);

// Evaluates an expression of a surface. A condition gives true or false.
[[nodiscard]] core::result<boost::json::value> evaluate_on(const core::expressions::program& expression, const std::string& json);

}  // namespace mqb::config
