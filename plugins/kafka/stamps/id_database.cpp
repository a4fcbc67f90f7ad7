#include "id_database.hpp"

#include <mqb/sdk/status.hpp>

#include <unistd.h>

namespace mqb::kafka::stamps {

id_database::id_database(std::string path) : path_(std::move(path)), log_path_(path_ + "-wal") {
    int code = open();
    if (code == SQLITE_BUSY) {
        path_.clear();
        code = open();
    }
    check(code);
}

// Each id changes a random page, so small pages mean less to write.
int id_database::open() {
    sqlite3* handle = nullptr;
    const int code = sqlite3_open_v2(path_.c_str(), &handle, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX, nullptr);
    handle_.reset(handle);
    if (code != SQLITE_OK) return code;
    const std::string settings = sdk::join(
        "PRAGMA locking_mode = EXCLUSIVE; PRAGMA page_size = 1024; PRAGMA auto_vacuum = FULL; PRAGMA cache_size = -16384;"
        "PRAGMA secure_delete = OFF; PRAGMA journal_size_limit = 4194304; PRAGMA synchronous = NORMAL; PRAGMA journal_mode = ",
        path_.empty() ? "OFF" : "WAL", "; BEGIN EXCLUSIVE");
    return sqlite3_exec(handle, settings.c_str(), nullptr, nullptr, nullptr);
}

int id_database::check(int code) {
    if (code == SQLITE_OK || code == SQLITE_ROW || code == SQLITE_DONE) return code;
    has_failed_ = true;
    const bool is_damaged = code == SQLITE_CORRUPT || code == SQLITE_NOTADB;
    if (is_damaged) remove_file();
    const std::string place = path_.empty() ? "a temporary file (in TMPDIR or /var/tmp)" : sdk::join('\'', path_, '\'');
    throw sdk::disconnected("exactly_once: cannot use the index of ids in ", place, ": ", sqlite3_errmsg(handle_.get()),
                            is_damaged ? "; it is rebuilt from the state topic" : "; messages wait until it can be written");
}

void id_database::remove_file() const noexcept {
    if (path_.empty()) return;
    ::unlink(log_path_.c_str());
    ::unlink(path_.c_str());
}

void id_database::run_script(const char* sql) { check(sqlite3_exec(handle_.get(), sql, nullptr, nullptr, nullptr)); }

sqlite3_stmt* id_database::prepared(const char* sql) {
    if (const auto known = statements_.find(sql); known != statements_.end()) return known->second.get();
    sqlite3_stmt* statement = nullptr;
    check(sqlite3_prepare_v2(handle_.get(), sql, -1, &statement, nullptr));
    statements_.try_emplace(sql, statement, sqlite3_finalize);
    return statement;
}

void id_database::bind(sqlite3_stmt* statement, int position, std::uint64_t number) {
    check(sqlite3_bind_int64(statement, position, static_cast<sqlite3_int64>(number)));
}

void id_database::bind(sqlite3_stmt* statement, int position, std::string_view bytes) {
    check(sqlite3_bind_blob64(statement, position, bytes.data(), bytes.size(), nullptr));
}

std::uint64_t id_database::rows::number(int column) const noexcept {
    return static_cast<std::uint64_t>(sqlite3_column_int64(statement_.get(), column));
}

std::string_view id_database::rows::bytes(int column) const noexcept {
    const void* const data = sqlite3_column_blob(statement_.get(), column);
    return {static_cast<const char*>(data), static_cast<std::size_t>(sqlite3_column_bytes(statement_.get(), column))};
}

}  // namespace mqb::kafka::stamps
