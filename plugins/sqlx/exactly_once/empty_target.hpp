// Tells a target that has lost everything from one that has lost only its stored positions.
#pragma once

#include "options/config.hpp"
#include "sql/connection.hpp"
#include "sql/query_kind.hpp"

namespace mqb::sqlx {

// False also if the user may not read the table, or if the output may write to others.
inline bool is_target_empty(const config& options, connection& database) {
    if (options.table.has_tokens()) return false;
    const std::string_view name = options.table;
    const std::string_view query = options.insert_query.text;
    if (!query.empty() && !names_column(query, name)) return false;
    try {
        const std::optional<table_description> table = database.describe(name);
        if (!table) return query.empty();
        return database.rows(database.sql(sdk::join("SELECT 1 FROM ", table->sql_name, " LIMIT 1"))).empty();
    } catch (const sql_error& error) {
        if (error.answer == sdk::status::retry || error.answer == sdk::status::disconnected) throw;
        return false;
    }
}

}  // namespace mqb::sqlx
