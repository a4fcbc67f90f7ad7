// Directories named NAME=VALUE, which query engines turn into columns.
#pragma once

#include <map>
#include <string>

namespace mqb::object_store::hive {

using columns = std::map<std::string, std::string>;  // JSON values, by name

columns columns_of(std::string_view key);
// Percent-encodes the characters of each VALUE that a reader would misread.
std::string escaped(std::string_view directories);

// These take a record that should be a JSON object, and throw rejected if they find that it is not.
bool has_field(std::string_view record, std::string_view name);
// The record's own fields take precedence.
std::string with_columns(std::string_view record, const columns& added);

bool looks_like_object(std::string_view record) noexcept;

}  // namespace mqb::object_store::hive
