// Runs a query that takes table locks without staying in their queues.
#pragma once

#include "drivers/postgres.hpp"

#include <thread>

namespace mqb::sqlx {

// Whether a session that holds a table exclusively waits for this one.
inline bool blocks_migration(connection& database) {
    const statement query = database.sql(
        "WITH locks AS MATERIALIZED (TABLE pg_locks) SELECT 1 FROM locks waiting JOIN locks held USING (pid) WHERE NOT waiting.granted "
        "AND held.granted AND held.mode = 'AccessExclusiveLock' AND held.locktype = 'relation' "
        "AND pg_backend_pid() = ANY (pg_blocking_pids(waiting.pid)) LIMIT 1");
    return !database.rows(query).empty();
}

// A view that holds one table and waits for another can form a deadlock with a migration, which the server may resolve against the
// migration. The query is therefore tried for a second, and then throws its lock timeout. Outside a view, no lock is held.
// Each attempt queues for a millisecond, in which the server could find the cycle, so none is repeated while a migration waits.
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
        if (blocks_migration(database)) throw sql_error(sdk::status::retry, "a migration holds one table and waits for another");
    }
}

}  // namespace mqb::sqlx
