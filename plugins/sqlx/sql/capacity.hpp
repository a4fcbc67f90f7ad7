// Whether a type holds a value, and which type would.
#pragma once

#include "sql_type.hpp"

namespace mqb::sqlx {

enum class fit : std::uint8_t { exact, rounded, too_large, malformed };

fit fit_of_number(const sql_type& column_type, std::string_view text);
fit fit_of_time(const sql_type& column_type, std::string_view text);
// Whether the column stores a JSON value unchanged. True where only the server can tell.
bool holds(const sql_type& column_type, value given);
// Both servers cut off the excess spaces of a VARCHAR without an error.
bool cuts_spaces(const sql_type& column_type, std::string_view text);

// A type for the values of both. Nothing: `current` is one, or there is none.
std::optional<sql_type> widened(const sql_type& current, const sql_type& wanted);

sql_type text_type(const dialect& language);
// Text if the database has no such decimal.
sql_type decimal_type(const dialect& language, std::int64_t whole_digits, std::int64_t scale);

}  // namespace mqb::sqlx
