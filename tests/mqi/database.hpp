// database: SQLite, as short as the rules of the MQI want it.
#pragma once

#include "plugins/ibmmq/field.hpp"

#include <sqlite3.h>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <utility>
#include <vector>

namespace mqb::test_mqi {

using namespace ibmmq;

// Thrown: the call fails with it, and has done nothing.
struct refusal {
    MQLONG reason;
};

inline void demand(bool holds, MQLONG reason) {
    if (!holds) throw refusal{reason};
}

struct blob {
    std::string_view bytes;
};

// A statement at its first row, if it has one.
class rows {
public:
    explicit rows(sqlite3_stmt* raw) : raw_(raw, sqlite3_reset) { next(); }
    explicit operator bool() const noexcept { return has_row_; }
    void next() {
        const int result = sqlite3_step(raw_.get());
        has_row_ = result == SQLITE_ROW;
        demand(has_row_ || result == SQLITE_DONE, MQRC_RESOURCE_PROBLEM);
    }
    std::int64_t wide(int column = 0) const noexcept { return sqlite3_column_int64(raw_.get(), column); }
    MQLONG number(int column = 0) const noexcept { return sqlite3_column_int(raw_.get(), column); }
    std::string text(int column = 0) const {
        const auto* const data = static_cast<const char*>(sqlite3_column_blob(raw_.get(), column));
        return {data, data + sqlite3_column_bytes(raw_.get(), column)};
    }

private:
    std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)> raw_;
    bool has_row_ = false;
};

class database {
public:
    explicit database(const std::string& file) {
        sqlite3* made = nullptr;
        const int result = sqlite3_open_v2(file.c_str(), &made, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, nullptr);
        raw_.reset(made);
        demand(result == SQLITE_OK, MQRC_Q_MGR_NAME_ERROR);
        sqlite3_busy_timeout(made, 60'000);
        (*this)("PRAGMA synchronous = OFF");  // it outlives any process, but no power cut
        (*this)("PRAGMA case_sensitive_like = ON");
    }

    // The statement is a literal, and is not run again before its rows have ended.
    rows operator()(const char* statement, const auto&... values) {
        auto& kept = statements_.try_emplace(statement, nullptr, sqlite3_finalize).first->second;
        if (sqlite3_stmt* made = nullptr; !kept) {
            demand(sqlite3_prepare_v2(raw_.get(), statement, -1, &made, nullptr) == SQLITE_OK, MQRC_UNEXPECTED_ERROR);
            kept.reset(made);
        }
        [[maybe_unused]] int at = 0;
        (bind(kept.get(), ++at, values), ...);
        return rows(kept.get());
    }
    // Runs a query that is not a literal.
    bool has_row(const std::string& query, MQLONG reason_if_invalid) {
        sqlite3_stmt* statement = nullptr;
        demand(sqlite3_prepare_v2(raw_.get(), query.c_str(), -1, &statement, nullptr) == SQLITE_OK, reason_if_invalid);
        const int result = sqlite3_step(statement);
        sqlite3_finalize(statement);
        return result == SQLITE_ROW;
    }
    bool is_in_transaction() const noexcept { return sqlite3_get_autocommit(raw_.get()) == 0; }

private:
    static const char* start(std::string_view bytes) noexcept { return bytes.empty() ? "" : bytes.data(); }
    static void bind(sqlite3_stmt* to, int at, std::int64_t number) { sqlite3_bind_int64(to, at, number); }
    static void bind(sqlite3_stmt* to, int at, std::string_view text) {
        sqlite3_bind_text64(to, at, start(text), text.size(), SQLITE_TRANSIENT, SQLITE_UTF8);
    }
    static void bind(sqlite3_stmt* to, int at, blob data) {
        sqlite3_bind_blob64(to, at, start(data.bytes), data.bytes.size(), SQLITE_TRANSIENT);
    }

    std::unique_ptr<sqlite3, int (*)(sqlite3*)> raw_{nullptr, sqlite3_close};
    std::map<const char*, std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)>> statements_;
};

}  // namespace mqb::test_mqi
