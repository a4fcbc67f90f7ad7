// Digests of key ranges, which the server computes. Equal digests prove equal rows; unequal ones prove nothing.
#pragma once

#include "mirror/marker.hpp"
#include "sql/connection.hpp"

namespace mqb::sqlx::digests {

// The columns are those of connection::describe, in the order that `cdc.columns` gives them.
struct table_scope {
    std::string from = {};  // what follows FROM, without an alias
    std::vector<column> compared = {};
    std::vector<column> key = {};
    std::string filter = {};  // a condition in SQL
};

// These need a session outside a transaction. Errors: as for connection.

// A marker of the kind `digest`, for a PostgreSQL, MySQL or MariaDB table.
mirror::marker compute(connection& database, const table_scope& table, const mirror::key_span& span);

// After `unusable`, the table must be compared as a whole: the server, the types or the order of the keys differ.
enum class match : std::uint8_t { equal, unequal, unusable };
// For any database.
match compare(connection& database, const table_scope& table, const mirror::marker& digest);

// A span of at most `rows` rows after that of the digest `previous`, which has no spans at first. The last span is open.
// Without a suitable key, it is the whole table, or nothing if that is too large for one query.
std::optional<mirror::key_span> next_span(connection& database, const table_scope& table, const mirror::marker& previous,
                                          std::uint32_t rows);

// A condition in parentheses and without parameters, which is true if there are no spans. `prefix` precedes each column, such as "t.".
std::string span_condition(const dialect& language, columns key, std::span<const mirror::key_span> spans, std::string_view prefix = {});

}  // namespace mqb::sqlx::digests
