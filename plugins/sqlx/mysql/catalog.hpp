// The current definition of a table. Errors: as for connection.
#pragma once

#include "binlog/table_map.hpp"
#include "drivers/drivers.hpp"
#include "events/change.hpp"

namespace mqb::sqlx::mysql {

using binlog::table_name;

struct catalog_table {
    events::table_definition definition;
    std::string table_type, engine;

    // The rows in the log of MariaDB's sequences and system-versioned tables are not those that a query returns.
    bool can_be_captured() const noexcept { return table_type == "BASE TABLE"; }
};

// Nothing if the user sees no such table. Its queries do not queue behind a waiting ALTER TABLE.
std::optional<catalog_table> read_catalog(connection& database, bool is_mariadb, const table_name& name);

// Limits a query of information_schema to one table.
statement about_table(connection& database, const table_name& name, std::string_view select);
std::string sql_name(const table_name& name);
std::string sql_string(std::string_view text);

}  // namespace mqb::sqlx::mysql
