// Finds the statements by which a mirror follows added, renamed and dropped columns. Errors: as for connection.
#pragma once

#include "mirror/marker.hpp"
#include "table_shape.hpp"

namespace mqb::sqlx {

// The state between these two that has the relation's columns. Nothing if there is none, or if the names do not tell which.
std::optional<column_layout> layout_between(const column_layout& before, const column_layout& after, const relation& table);

// Without values. Nothing if a name has moved to another column.
std::optional<std::vector<mirror::column_edit>> edits_between(const column_layout& before, const column_layout& after);

// What the rows from before a column's addition have in it, as column_edit::value. Nothing if the catalog does not prove it.
// A rewrite erases the value, which compare_shapes() reports.
std::optional<std::string> value_of_old_rows(connection& database, std::uint32_t table, const std::string& column_name,
                                             const capture_config& settings);

}  // namespace mqb::sqlx
