#include "mysql_view.hpp"

#include "binlog/gtid.hpp"
#include "dialects/mariadb_errors.hpp"
#include "drivers/mariadb_rows.hpp"

#include <mysqld_error.h>

namespace mqb::sqlx::snapshots {

namespace {

using binlog_place = std::pair<std::uint64_t, std::uint64_t>;  // the number of the file, and the offset

binlog_place place_in_binlog(std::string_view file, std::uint64_t offset) {
    return {broker::number_in<std::uint64_t>(file.substr(file.rfind('.') + 1)).value_or(0), offset};
}

// MariaDB reports the exact place of a view. MySQL logs a transaction, then makes it visible, and then adds it to gtid_executed. Its view
// therefore shows at least the set from before it opened, and at most the log from afterwards.
class mysql_view final : public read_view {
public:
    mysql_view(std::unique_ptr<connection> session, events::server_kind server)
        : read_view(std::move(session)), is_mariadb_(server == events::server_kind::mariadb) {
        database().execute("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ");
        database().execute(
            "SET lock_wait_timeout = 1, net_write_timeout = 604800, wait_timeout = 604800, sql_big_selects = 1, sql_select_limit = "
            "18446744073709551615");
        database().execute(is_mariadb_ ? "SET max_statement_time = 0, idle_transaction_timeout = 0, idle_readonly_transaction_timeout = 0"
                                       : "SET max_execution_time = 0");
    }
    // The library would otherwise receive the rest of the table.
    ~mysql_view() override {
        if (scanned_) ::shutdown(static_cast<int>(mysql_get_socket(database().mariadb_handle())), SHUT_RDWR);
    }

    std::string open(const stream_point& point) override {
        if (point.has_stream() && !is_mariadb_) {
            shown_ = binlog::gtid_set::parse(rows("SELECT @@GLOBAL.gtid_executed").at(0).at(0));
            last_gtid_.clear();
            if (!shown_.contains(binlog::gtid_set::parse(point.gtids))) return uncommitted(point);
        }
        database().execute("START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY");
        if (!point.has_stream()) return {};
        end_ = is_mariadb_ ? place_of_view() : end_of_log();
        if (!is_mariadb_ || end_ >= place_in_binlog(point.file, point.offset)) return {};
        close();
        return uncommitted(point);
    }

    bool sees(const events::log_position& change) override {
        if (is_mariadb_) return place_in_binlog(change.file, change.offset) < end_;
        if (last_gtid_ != change.text) {
            last_gtid_ = change.text;
            shows_last_gtid_ = shown_.contains(binlog::gtid_set::parse(change.text));
        }
        return shows_last_gtid_;
    }

    bool is_reached(std::string_view file, std::uint64_t offset) const override { return place_in_binlog(file, offset) >= end_; }

    // Only reading a row shows whether the table is newer than the view.
    bool lock(const table_id& table) override {
        try {
            rows(sdk::join("SELECT 1 FROM ", database().language.quote_table(table.text()), " LIMIT 1"));
        } catch (const sql_error& error) {
            const bool is_replaced = error.number == ER_NO_SUCH_TABLE || error.number == ER_TABLE_DEF_CHANGED;
            if (!is_replaced && error.answer != sdk::status::retry) throw;
            return false;
        }
        return true;
    }

    void begin_scan(columns selected, const std::string& from) override {
        std::vector<std::string> expressions;
        for (const column& source : selected) expressions.push_back(database().language.value_expression(source));
        const std::string query = sdk::join("SELECT ", joined(expressions), " FROM ", from);
        scan_.reset(mysql_stmt_init(database().mariadb_handle()));
        if (!scan_) throw std::bad_alloc();
        if (mysql_stmt_prepare(scan_.get(), query.data(), query.size()) != 0 || mysql_stmt_execute(scan_.get()) != 0) throw scan_error();
        scanned_.emplace(scan_.get(), /*has_numeric_bits=*/false);
    }

    bool continue_scan(const stoppable_visitor& each) override {
        mariadb_rows& result = scanned_.value();
        for (auto state = result.fetch(); state != mariadb_rows::outcome::end; state = result.fetch()) {
            if (state == mariadb_rows::outcome::error) throw scan_error();
            if (!each(result.names(), result.row())) return false;
        }
        scanned_.reset();
        scan_.reset();
        return true;
    }

private:
    text_rows rows(std::string_view query) const { return database().rows(database().sql(query)); }
    static std::string uncommitted(const stream_point& point) {
        return sdk::join("a transaction before ", point.file, ':', point.offset, " is logged but not committed");
    }
    sql_error scan_error() const {
        return mariadb_error(mysql_stmt_errno(scan_.get()), mysql_stmt_sqlstate(scan_.get()), mysql_stmt_error(scan_.get()), false);
    }

    // The server passes these values through variables that another session's SHOW STATUS can overwrite, so two readings must agree.
    binlog_place place_of_view() const {
        constexpr int max_attempts = 10;
        for (int attempt = 0; attempt < max_attempts; ++attempt)
            if (const binlog_place place = reported_place(); place == reported_place()) return place;
        throw sdk::disconnected("the server reports no stable Binlog_snapshot_position");
    }

    binlog_place reported_place() const {
        const text_rows status = rows("SHOW SESSION STATUS WHERE Variable_name IN ('Binlog_snapshot_file', 'Binlog_snapshot_position')");
        return place_in_binlog(status.at(0).at(1), broker::number_in<std::uint64_t>(status.at(1).at(1)).value());
    }

    binlog_place end_of_log() const {
        const bool has_new_syntax = mysql_get_server_version(database().mariadb_handle()) >= 80200;
        const text_rows status = rows(has_new_syntax ? "SHOW BINARY LOG STATUS" : "SHOW MASTER STATUS");
        return place_in_binlog(status.at(0).at(0), broker::number_in<std::uint64_t>(status[0].at(1)).value());
    }

    binlog_place end_;
    binlog::gtid_set shown_;
    std::string last_gtid_;
    broker::owned<MYSQL_STMT, mysql_stmt_close> scan_;
    std::optional<mariadb_rows> scanned_;
    const bool is_mariadb_;
    bool shows_last_gtid_ = false;
};

}  // namespace

std::unique_ptr<read_view> make_mysql_view(std::unique_ptr<connection> session, events::server_kind server) {
    return std::make_unique<mysql_view>(std::move(session), server);
}

std::string exclude_mysql_writers(connection& session, const std::set<std::string>& tables) {
    std::string locks;
    for (const std::string& table : tables) locks += sdk::join(locks.empty() ? "" : ", ", session.language.quote_table(table), " READ");
    try {
        session.execute("SET lock_wait_timeout = 1, wait_timeout = 5");
        session.execute("LOCK TABLES " + locks);
    } catch (const sql_error& error) { return sdk::join("; a brief LOCK TABLES would resolve that, but it failed: ", error.what()); }
    return {};
}

}  // namespace mqb::sqlx::snapshots
