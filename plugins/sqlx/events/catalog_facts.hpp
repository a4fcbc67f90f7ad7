// The facts that a table's definition has only in a check or a cut-over.
#pragma once

#include "change.hpp"
#include "mirror/report.hpp"
#include "sql/connection.hpp"

namespace mqb::sqlx::events {

inline bool asks_for_catalog(const mirror::report& request) noexcept {
    return request.action == mirror::report_action::check || request.action == mirror::report_action::cut_over;
}

// Sets `origin` and `mirror_of`.
void add_origins(connection& source, const std::string& origin, std::span<mirror::table_report> tables);

// Each row has the name of an index, "YES" if it is unique, and one of its columns, in their order.
void add_indexes(table_definition& table, const text_rows& rows);
// Likewise for foreign keys, with the parent table in the second place.
void add_references(table_definition& table, const text_rows& rows);
// Each row has a column and the next value of its sequence.
void add_next_values(table_definition& table, const text_rows& rows);

}  // namespace mqb::sqlx::events
