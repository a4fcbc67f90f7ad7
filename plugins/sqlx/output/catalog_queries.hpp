// What an output needs to know about its database, beyond the description of a table.
#pragma once

#include "drivers/connection.hpp"

namespace mqb::sqlx {

// Whether a foreign key refers to the table.
bool is_referenced(connection& database, const table_description& table);
// Whether the capture with this `cdc.source` is connected to the database, or on MySQL to its server.
bool is_captured_by(connection& database, std::string_view source);

}  // namespace mqb::sqlx
