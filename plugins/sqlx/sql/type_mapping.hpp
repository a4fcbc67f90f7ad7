// Chooses the target's type for a source's type or a JSON value.
#pragma once

#include "schema/source_table.hpp"

namespace mqb::sqlx::schema {

// These use only built-in types, and choose no collation.
sql_type translated_type(const sql_type& source, dialect target);
sql_type inferred_type(value given, dialect target);
// The nearest type that can be part of an index of `key_size` columns.
sql_type indexable_type(sql_type wanted, std::size_t key_size);

// These also use the target's own types and collations, with the names that its catalog returns.
sql_type resolved_type(connection& database, const source_column& source);
// Gives text on MySQL a collation under which only identical strings are equal, unless it has one.
sql_type with_exact_collation(connection& database, sql_type wanted);

}  // namespace mqb::sqlx::schema
