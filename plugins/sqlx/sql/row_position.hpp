// The stored form of a place in a table: the values of the ordering columns.
#pragma once

#include "value.hpp"

namespace mqb::sqlx {

// "int:3" for one column, and "row:" with a JSON array of those for several.
std::string encode_position(values cells);
// Throws bad_config.
std::vector<owned_value> decode_position(std::string_view text);

}  // namespace mqb::sqlx
