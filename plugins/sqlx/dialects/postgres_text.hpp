// Finds the digits that PostgreSQL drops from money, intervals, and arrays or ranges in their text form.
#pragma once

#include "sql/sql_type.hpp"

#include <functional>

namespace mqb::sqlx {

// For one value, or one element if the type is an array. The server reports malformed text.
bool postgres_rounds_value(const sql_type& column_type, std::string_view text);
// For the literal of an array, range or multirange with such elements.
bool postgres_rounds_elements(const sql_type& element_type, std::string_view literal);
// Gives the unquoted text between each two delimiters of such a literal, which can be empty.
void visit_postgres_elements(const sql_type& element_type, std::string_view literal, const std::function<void(std::string_view)>& visit);

}  // namespace mqb::sqlx
