// Gives a session the server's own text for intervals and CHAR values, on which payloads and message ids of table endpoints depend.
#pragma once

#include "sql/connection.hpp"

namespace mqb::sqlx {

// Each returns whether the server's format differs from the exact one that a connection starts with. Errors: as for connection.
bool use_server_interval_style(connection& database);
bool use_server_char_padding(connection& database);

}  // namespace mqb::sqlx
