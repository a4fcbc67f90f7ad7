// What an output needs to know about its database, beyond the description of a table.
#pragma once

#include "sql/connection.hpp"

namespace mqb::sqlx {

// Whether a foreign key refers to the table.
bool is_referenced(connection& database, const table_description& table);
// Whether the capture with this `cdc.source` is connected to the database, or on MySQL to its server.
bool is_captured_by(connection& database, std::string_view source);
// Whether it is a PostgreSQL table that is not partitioned.
bool can_have_heirs(connection& database, const table_description& table);
// The AUTO_INCREMENT column of the table, if `insert` names it and the session takes 0 as a request for a number. Otherwise empty.
std::string column_that_replaces_zero(connection& database, const table_id& table, std::string_view insert);

}  // namespace mqb::sqlx
