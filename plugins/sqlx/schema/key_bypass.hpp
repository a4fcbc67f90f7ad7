// Exempts a transaction on PostgreSQL from foreign keys.
#pragma once

#include "sql/statement.hpp"
#include "sql/table.hpp"

#include <set>

namespace mqb::sqlx::schema {

// Encloses `statements`, which write to `tables` in one transaction. For a user without dialect_text::foreign_key_bypass_grant, they
// drop the mirror's own keys and add them again, which locks the tables. If those have other keys, the first fails with bad_config.
void bypass_foreign_keys(std::vector<statement>& statements, const std::set<const table_description*>& tables);

}  // namespace mqb::sqlx::schema
