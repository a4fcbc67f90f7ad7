// Which database a session has reached, and whether it sees all of a table. Errors: as for connection.
#pragma once

#include "catalog.hpp"

namespace mqb::sqlx {

// For marker::origin. A standby and a restored base backup have that of their primary. Empty if the server withholds it.
std::string origin_of(connection& database);
// Likewise empty if it is withheld.
std::string server_start_of(connection& database);

// Why the user cannot read all published rows and columns, and the fix; empty if it can. Takes no table locks.
std::string read_obstacle(connection& database, const table_id& table, const capture_config& settings);
// Empty unless the database has the positions of a mirror, and hides them from the user.
std::string unchecked_direction_warning(connection& database);

}  // namespace mqb::sqlx
