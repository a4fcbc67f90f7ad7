// Finds values by JSON pointer or by dotted path, and replaces one without changing the text of any other.
#pragma once

#include "json/document.hpp"

namespace mqb::json {

// The value at a JSON pointer (RFC 6901), which may be absent.
node value_at(node root, std::string_view pointer);

// A path has member names and array indexes, separated by dots. Where a name is missing, the rest of the path is tried as one key.
// Returns the field as it is written, or nothing if it is missing or null.
std::string_view field_at(node root, std::string_view path);

// The document with `value` at the path, creating missing objects. Nothing if the path leads through another kind of value.
std::optional<std::string> with_field(const node& root, std::string_view path, std::string_view value);

// Throws sdk::bad_config, naming `option`, unless `path` consists of names separated by dots.
void check_path(std::string_view option, std::string_view path);

}  // namespace mqb::json
