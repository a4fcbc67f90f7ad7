// Maps column types to and from the types that messages carry.
#pragma once

#include "sql/sql_type.hpp"
#include "types/type.hpp"

namespace mqb::sqlx {

// For a server's column. It has no encoding.
types::value_type logical_type_of(const sql_type& declared);
// The same for the text of a type, with the encoding that row_encoder gives its values.
types::value_type payload_type_of(const dialect& language, std::string_view declared, bool has_rfc3339_timestamps);
// The nearest type that holds all values of the field. Nothing: it has to be inferred.
std::optional<sql_type> column_type_for(const types::field& field, const dialect& target);

}  // namespace mqb::sqlx
