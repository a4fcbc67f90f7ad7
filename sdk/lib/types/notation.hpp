// The JSON notation of types in route files and in metadata:
// {"id": "int64 not null", "day": "date as days", "lines": [{"price": "decimal(9,2)"}], "labels": {"*": "string"}}
#pragma once

#include "type.hpp"

#include <mqb/sdk/json.hpp>

#include <stdexcept>

namespace mqb::types {

inline constexpr int max_depth = 24;
inline constexpr int max_decimal_digits = 1000;

// Its text names the place and the fix.
class type_error : public std::runtime_error {
public:
    using std::runtime_error::runtime_error;
};

// Both throw type_error, whose place starts with `place`. They refuse the encoding `mixed`.
field parse_notation(const sdk::json_value& notation, std::string_view place);
field parse_notation(std::string_view json, std::string_view place);
// The same for a step that passes the types on. It accepts `mixed`, because a later step may remove or declare that field.
field parse_passing_notation(std::string_view json, std::string_view place);

// Writes `json` for whatever is nested more than max_depth levels deep.
std::string notation_of(const field& root);

}  // namespace mqb::types
