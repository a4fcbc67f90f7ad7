// JSON pointers and JSON values as text, so that no number is converted.
#pragma once

#include "changes/json_nodes.hpp"

namespace mqb::http_pages {

// The value at a JSON pointer (RFC 6901), which may be absent. Throws rejected for malformed JSON.
changes::json_node value_at(changes::json_parser& parser, changes::json_node root, std::string_view pointer);

// A copy of equal length in which invalid UTF-8 and unpaired surrogates are replaced. Empty if there are none.
std::string mask_invalid_text(std::string_view json);

// Without the white space between tokens.
std::string compact_json(std::string_view json);
std::string json_string(std::string_view text);
std::string to_json(const sdk::json_value& value);
// The normal form of a cursor. Throws rejected for one that a checkpoint could not hold.
std::string storable_json(std::string_view json);
// The content of a string, nothing for null, and any other value as it is.
std::string plain_text(std::string_view json);
// Throws rejected unless the value and the sum are 64-bit integers.
std::string add_to_integer(std::string_view json, std::int64_t increment);

}  // namespace mqb::http_pages
