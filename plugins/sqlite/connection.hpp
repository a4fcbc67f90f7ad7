// connection: one file of SQLite, its statements, and what its errors mean for a route.
#pragma once

#include <mqb/sdk/status.hpp>

#include <sqlite3.h>
#include <filesystem>
#include <memory>

namespace mqb::sqlite {

enum class file_role : std::uint8_t { store, queue };

// Creates the directory of a database, and refuses a network file system.
void prepare_directory_of(const std::filesystem::path& file);

// Threads: one at a time. Errors: retry for what may pass (locked, full), bad_config for what needs an operator.
// A damaged queue needs no operator, so it is disconnected.
class connection {
public:
    explicit connection(const std::filesystem::path& file, file_role role = file_role::store);

    sqlite3* get() const noexcept { return handle_.get(); }
    void run(const std::string& sql) const { check(sqlite3_exec(get(), sql.c_str(), nullptr, nullptr, nullptr)); }
    void check(int code) const {
        if (code != SQLITE_OK && code != SQLITE_ROW && code != SQLITE_DONE) fail(code);
    }
    const std::string& name() const noexcept { return name_; }

    // The cause that fail_as_damaged was last given, or empty.
    const std::string& damage() const noexcept { return damage_; }
    [[noreturn]] void fail_as_damaged(std::string_view cause) const;
    [[noreturn]] void fail_as_full() const;

private:
    [[noreturn]] void fail(int code) const;
    bool is_queue_damage(int code) const;

    const std::string name_;
    const file_role role_;
    mutable std::string damage_;
    std::unique_ptr<sqlite3, int (*)(sqlite3*)> handle_{nullptr, sqlite3_close_v2};
};

struct store_full : sdk::failure {
    using failure::failure;
};

class statement {
public:
    statement(const connection& in, const char* sql);

    // One run of it, at its first row. Its texts are valid until the next row.
    class rows {
    public:
        explicit rows(const statement& of) : of_(of), raw_(of.raw_.get(), sqlite3_reset) { next(); }
        explicit operator bool() const noexcept { return code_ == SQLITE_ROW; }
        void next() { of_.in_.check(code_ = sqlite3_step(raw_.get())); }
        std::uint64_t number(int column) const noexcept { return static_cast<std::uint64_t>(sqlite3_column_int64(raw_.get(), column)); }
        // Also for a column that the row does not have.
        bool is_null(int column) const noexcept {
            return column >= sqlite3_column_count(raw_.get()) || sqlite3_column_type(raw_.get(), column) == SQLITE_NULL;
        }
        std::string_view bytes(int column) const noexcept {
            const void* const data = sqlite3_column_blob(raw_.get(), column);
            return {static_cast<const char*>(data), static_cast<std::size_t>(sqlite3_column_bytes(raw_.get(), column))};
        }

    private:
        const statement& of_;
        std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)> raw_;
        int code_ = SQLITE_DONE;
    };

    // Bytes are borrowed for as long as the rows live.
    rows operator()(const auto&... values) const {
        [[maybe_unused]] int at = 0;
        (in_.check(bind(++at, values)), ...);
        return rows(*this);
    }

private:
    int bind(int at, std::uint64_t number) const noexcept { return sqlite3_bind_int64(raw_.get(), at, static_cast<sqlite3_int64>(number)); }
    int bind(int at, std::string_view bytes) const noexcept {
        return sqlite3_bind_blob64(raw_.get(), at, sdk::borrowed(bytes).data, bytes.size(), nullptr);
    }

    const connection& in_;
    std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)> raw_{nullptr, sqlite3_finalize};
};

}  // namespace mqb::sqlite
