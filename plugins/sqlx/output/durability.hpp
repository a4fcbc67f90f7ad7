// Makes the commits of an output survive a crash of the database.
#pragma once

#include "sql/connection.hpp"

namespace mqb::sqlx {

// Changes the settings that a session can change, and returns a warning for each risk that remains.
// With `is_guarded`, each guarded_transaction sets PostgreSQL's synchronous_commit instead.
std::vector<std::string> request_durable_commits(connection& database, bool is_guarded);

}  // namespace mqb::sqlx
