// Alters the type of a MariaDB or MySQL column, and keeps its other attributes.
#pragma once

#include "sql/connection.hpp"

namespace mqb::sqlx {

// Throws rejected if a foreign key uses the column, or its definition cannot be read.
std::string mariadb_widening_ddl(connection& database, const table_description& table, const column& current, const sql_type& wider);
std::string mariadb_nullable_ddl(connection& database, const table_description& table, const column& current);
// For a primary key without a default.
std::string mariadb_numbering_ddl(connection& database, const table_description& table, const column& current);

std::string mariadb_column_comment(connection& database, const table_description& table, const column& current);

}  // namespace mqb::sqlx
