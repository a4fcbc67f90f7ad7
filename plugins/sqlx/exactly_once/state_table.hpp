// What the two tables of stamps have in common.
#pragma once

#include "sql/bulk.hpp"

#include <mqb/sdk/stamp.hpp>

namespace mqb::sqlx {

inline constexpr std::string_view log_table_name = "mqb_exactly_once";
inline constexpr std::string_view id_table_name = "mqb_exactly_once_ids";

// Throws bad_config if a privilege is missing. It changes no row.
inline void try_state_permissions(connection& database) {
    for (const std::string_view table : {log_table_name, id_table_name}) {
        try {
            database.execute(sdk::join("INSERT INTO ", table, " SELECT * FROM ", table, " WHERE 1 = 0"));
            database.execute(sdk::join("UPDATE ", table, " SET id = id WHERE 1 = 0"));
            database.execute(sdk::join("DELETE FROM ", table, " WHERE 1 = 0"));
        } catch (const sql_error& error) {
            if (error.answer != sdk::status::bad_config) throw;
            throw sdk::bad_config("exactly_once needs SELECT, INSERT, UPDATE and DELETE on ", table, ": ", error.what());
        }
    }
}

// Writes the rows within the open transaction.
inline void write_state_rows(connection& database, bulk& rows) {
    if (rows.rows().empty()) return;
    if (database.language.traits.has_pipelines) {
        database.submit(rows.statements());
        database.finish(true);
        return;
    }
    for (const statement& write : rows.statements()) database.query(write);
}

}  // namespace mqb::sqlx
