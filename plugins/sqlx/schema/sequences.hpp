// Moves the sequence, identity or AUTO_INCREMENT counter of a column past the values that are in use.
#pragma once

#include "sql/connection.hpp"

namespace mqb::sqlx::schema {

// Returns the next value, or nothing if the column has no counter. A counter never goes back, because tables can share one.
// `source_next` is the source's next value, or empty. Errors: those of the connection.
std::optional<std::string> advance_sequence(connection& database, const table_description& table, const column& numbered,
                                            std::string_view source_next);
// Likewise for a sequence that is named as a table would be.
std::optional<std::string> advance_standalone_sequence(connection& database, const std::string& name, std::int64_t source_next);

}  // namespace mqb::sqlx::schema
