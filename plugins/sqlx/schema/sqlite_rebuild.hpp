// Alters an SQLite table by copying it, where ALTER TABLE cannot.
#pragma once

#include "table_editor.hpp"

namespace mqb::sqlx::schema {

// Gives the table the types, the NOT NULL constraints and the primary key of `wanted`, and these foreign keys, in one transaction.
// Its rows, defaults, indexes and triggers stay. Throws rejected if it has a clause that the copy would lack.
void rebuild_sqlite_table(table_editor& editor, connection& database, const table_description& wanted,
                          std::span<const foreign_key> references);

// DROP TABLE alone would run the cascades of its rows.
void drop_sqlite_table(table_editor& editor, connection& database, const table_description& table);

}  // namespace mqb::sqlx::schema
