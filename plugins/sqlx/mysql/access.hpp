// Which database a session has reached, and whether it sees all of a table. Errors: as for connection.
#pragma once

#include "catalog.hpp"
#include "position.hpp"

namespace mqb::sqlx::mysql {

// Replicas share no identifier, so this differs after a failover.
std::string origin_of(const server& present);
// For marker::origin: that of the server on which the stream began. The present server must continue `saved`.
std::string origin_of(const server& present, const position& saved);

// Why the user cannot read all columns, and the fix; empty if it can, or if there is no such table.
std::string read_obstacle(connection& database, const table_name& table);
bool is_access_denied(const sql_error& error);

}  // namespace mqb::sqlx::mysql
