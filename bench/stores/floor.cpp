// floor_store FILE put|update < KEYS: a bare loop on SQLite with the settings of the embedded store, 512 keys in a transaction.
// put: INSERT OR IGNORE of the key and its expiry. update: reads a count and a sum, and writes them back.
#include <sqlite3.h>

#include <cstdlib>
#include <iostream>
#include <string>

int main(int, char** words) {
    sqlite3* file = nullptr;
    const auto check = [&](int code) {
        if (code != SQLITE_OK && code != SQLITE_ROW && code != SQLITE_DONE) std::cerr << sqlite3_errmsg(file) << '\n', std::exit(1);
        return code;
    };
    const auto run = [&](const char* sql) { check(sqlite3_exec(file, sql, nullptr, nullptr, nullptr)); };
    check(sqlite3_open_v2(words[1], &file, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX, nullptr));
    run("PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA cache_size = 6144;"
        "CREATE TABLE t(key BLOB PRIMARY KEY, n INTEGER, sum REAL) WITHOUT ROWID; BEGIN");
    const bool updates = std::string(words[2]) == "update";
    sqlite3_stmt *read = nullptr, *write = nullptr;
    check(sqlite3_prepare_v2(file, "SELECT n, sum FROM t WHERE key = ?", -1, &read, nullptr));
    check(sqlite3_prepare_v2(file, updates ? "INSERT OR REPLACE INTO t VALUES (?, ?, ?)" : "INSERT OR IGNORE INTO t VALUES (?, ?, ?)", -1,
                             &write, nullptr));
    std::ios::sync_with_stdio(false);
    long done = 0;
    for (std::string key; std::getline(std::cin, key);) {
        sqlite3_bind_blob64(write, 1, key.data(), key.size(), nullptr);
        if (updates) {
            sqlite3_bind_blob64(read, 1, key.data(), key.size(), nullptr);
            const bool is_known = check(sqlite3_step(read)) == SQLITE_ROW;
            sqlite3_bind_int64(write, 2, (is_known ? sqlite3_column_int64(read, 0) : 0) + 1);
            sqlite3_bind_double(write, 3, (is_known ? sqlite3_column_double(read, 1) : 0) + 12.5);
            sqlite3_reset(read);
        } else {
            sqlite3_bind_int64(write, 2, 1'800'000'000'000);
        }
        check(sqlite3_step(write));
        sqlite3_reset(write);
        if (++done % 512 == 0) run("COMMIT; BEGIN");
    }
    run("COMMIT");
    sqlite3_finalize(read), sqlite3_finalize(write);
    check(sqlite3_close(file));
}
