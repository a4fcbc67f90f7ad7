// Chooses the target's type for a source's type or a JSON value. It uses only built-in types, and chooses no collation.
#pragma once

#include "sql_type.hpp"

namespace mqb::sqlx {

sql_type translated_type(const sql_type& source, const dialect& target);
sql_type inferred_type(value given, const dialect& target);

}  // namespace mqb::sqlx
