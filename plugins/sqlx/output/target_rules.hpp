// Warns of the triggers, cascades and missing privileges that can stop a mirror or make it differ from its source.
#pragma once

#include "sql/connection.hpp"

#include <mqb/sdk/host.hpp>

namespace mqb::sqlx {

// An empty table_id stands for all tables of the default schema. Errors: as for connection.
void warn_of_triggers(sdk::host_ref host, connection& database, const table_id& table);
void warn_of_missing_privileges(sdk::host_ref host, connection& database, const table_id& table);
// For a source that logs the results of its own cascades.
void warn_of_delete_cascades(sdk::host_ref host, connection& database, const table_id& parent);

}  // namespace mqb::sqlx
