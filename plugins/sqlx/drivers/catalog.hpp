// Reads the definitions of tables from the catalogs of the servers.
#pragma once

#include "sql/connection.hpp"

namespace mqb::sqlx {

std::optional<table_description> describe_postgres_table(connection& database, std::string_view name);
// A query for the `oid` and `modifier` of the type beneath all domains. The arguments are SQL expressions.
std::string postgres_base_type_query(std::string_view oid, std::string_view modifier);
// A query for table_description::version. On MariaDB it has no rows, and the version is a hash of the result's metadata.
std::string version_query(dialect language, const table_description& table);
// What a failed connection::version_check throws.
sql_error outdated_table_error();
// A string constant for PostgreSQL or SQLite.
std::string string_constant(dialect language, std::string_view text);

}  // namespace mqb::sqlx
