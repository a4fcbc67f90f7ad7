// Prepares a struct, a list or a map for a target that stores it as JSON, where only the form of a value shows its type.
#pragma once

#include "notation.hpp"

namespace mqb::types {

// Appends `json`, whose values are plain, without the quotes around numbers and booleans. A blank string becomes null if its type has
// no such value. All else is copied. Throws type_error, which names the member and its type, or sdk::rejected for invalid JSON.
void append_as_typed_json(std::string& to, std::string_view json, const field& root);

}  // namespace mqb::types
