// The SQLite file of an id_index.
#pragma once

#include <sqlite3.h>

#include <cstdint>
#include <map>
#include <memory>
#include <string>

namespace mqb::kafka::stamps {

// A transaction is always open, so a crash or a failure leaves the file as it was at a save().
// Threads: one. Errors: disconnected, after which the object must be replaced. A damaged file is deleted.
class id_database {
public:
    // Uses a temporary file if `path` is empty, or if another output has that file open.
    explicit id_database(std::string path);

    // One run of a statement, at its first row. Its bytes are valid until the next row.
    class rows {
    public:
        rows(id_database& owner, sqlite3_stmt* statement) : owner_(owner), statement_(statement, sqlite3_reset) { next(); }
        explicit operator bool() const noexcept { return has_row_; }
        void next() { has_row_ = owner_.check(sqlite3_step(statement_.get())) == SQLITE_ROW; }
        [[nodiscard]] std::uint64_t number(int column) const noexcept;
        [[nodiscard]] std::string_view bytes(int column) const noexcept;

    private:
        id_database& owner_;
        std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)> statement_;
        bool has_row_ = false;
    };

    // `sql` is a literal. Bytes are borrowed for as long as the rows live.
    rows run(const char* sql, const auto&... values) {
        sqlite3_stmt* const statement = prepared(sql);
        [[maybe_unused]] int position = 0;
        (bind(statement, ++position, values), ...);
        return {*this, statement};
    }
    void run_script(const char* sql);
    void save() { run_script("COMMIT; BEGIN"); }
    void remove_file() const noexcept;
    [[nodiscard]] bool has_failed() const noexcept { return has_failed_; }

private:
    int open();
    int check(int code);
    sqlite3_stmt* prepared(const char* sql);
    void bind(sqlite3_stmt* statement, int position, std::uint64_t number);
    void bind(sqlite3_stmt* statement, int position, std::string_view bytes);

    std::string path_, log_path_;
    std::unique_ptr<sqlite3, int (*)(sqlite3*)> handle_{nullptr, sqlite3_close_v2};
    std::map<const char*, std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)>> statements_;
    bool has_failed_ = false;
};

}  // namespace mqb::kafka::stamps
