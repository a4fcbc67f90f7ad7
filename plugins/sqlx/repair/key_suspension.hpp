// Keeps foreign keys from refusing a repair, and from cascading it.
#pragma once

#include "sql/connection.hpp"

namespace mqb::sqlx::repair {

struct constraint_id {
    table_id table;
    std::string name;
    bool operator==(const constraint_id&) const = default;
};

// Runs the statements as one transaction, in which at least the `suspended` keys neither check nor cascade.
// A PostgreSQL user who may not skip keys must own their tables: the transaction drops the keys and adds them again as NOT VALID.
// Errors: those of the connection.
void run_without_keys(connection& database, std::span<const constraint_id> suspended, std::span<const std::string> statements);
// Validates the keys from and to the table that run_without_keys has left NOT VALID, as far as the rows allow it.
void validate_suspended_keys(connection& database, const table_description& table);

}  // namespace mqb::sqlx::repair
