// Runs a query that takes table locks without staying in their queues.
#pragma once

#include "drivers/postgres.hpp"

#include <thread>

namespace mqb::sqlx {

// A view that holds one table and waits for another can form a deadlock with a migration, which the server may resolve against the
// migration. The query is therefore tried for a second, and then throws its lock timeout. Outside a view, no lock is held.
inline text_rows query_politely(connection& database, const statement& query) {
    constexpr int max_attempts = 8;
    constexpr std::chrono::milliseconds pause{150};
    if (dynamic_cast<postgres&>(database).is_idle()) return database.rows(query);
    database.execute("SAVEPOINT mqb_attempt");
    for (int attempt = 1;; ++attempt) {
        try {
            database.execute("SET LOCAL lock_timeout = '1ms'");
            text_rows rows = database.rows(query);
            database.execute("SET LOCAL lock_timeout = '1s'");
            database.execute("RELEASE mqb_attempt");
            return rows;
        } catch (const sql_error& error) {
            if (error.answer != sdk::status::retry || attempt == max_attempts) throw;
        }
        database.execute("ROLLBACK TO mqb_attempt");
        std::this_thread::sleep_for(pause);
    }
}

}  // namespace mqb::sqlx
