// Reads the definitions of tables from PostgreSQL's catalog.
#pragma once

#include "sql/connection.hpp"

namespace mqb::sqlx {

std::optional<table_description> describe_postgres_table(connection& database, std::string_view name);
// A query for the `oid` and `modifier` of the type beneath all domains. The arguments are SQL expressions.
std::string postgres_base_type_query(std::string_view oid, std::string_view modifier);
// The column::declared_type for a field of a result, in which the server has resolved domains.
std::string postgres_result_type(std::uint32_t oid, int modifier);

}  // namespace mqb::sqlx
