#include "mariadb_transaction.hpp"

#include "mariadb_errors.hpp"
#include "sql/query_kind.hpp"

#include <mysql.h>

namespace mqb::sqlx {

namespace {

// The second column of a SHOW command, which MySQL cannot always prepare.
std::vector<std::string> shown_values(connection& database, const std::string& command) {
    database.execute(command);
    MYSQL* const handle = database.mariadb_handle();
    const broker::owned<MYSQL_RES, mysql_free_result> result(mysql_store_result(handle));
    if (!result) throw sql_error(sdk::status::disconnected, mysql_error(handle));
    std::vector<std::string> cells;
    while (const char* const* const row = mysql_fetch_row(result.get())) cells.emplace_back(row[1]);
    return cells;
}

// For these, MariaDB calls a rollback to a savepoint incomplete, but not a whole one. MySQL has other warnings and lacks the counters.
bool has_used_temporary_tables(connection& database) {
    const std::vector<std::string> counts = shown_values(database, "SHOW SESSION STATUS LIKE 'Com%temporary_table'");
    return std::ranges::any_of(counts, [](const std::string& count) { return count != "0"; });
}

// They include refused attempts, whose errors a procedure's handler can hide.
std::vector<std::string> transaction_control_counts(connection& database) {
    return shown_values(database, "SHOW SESSION STATUS WHERE Variable_name IN ('Com_begin', 'Com_commit', 'Com_rollback')");
}

}  // namespace

bool was_rollback_incomplete(connection& database) {
    constexpr std::string_view incomplete_rollback = "1196";
    if (database.mariadb_handle() == nullptr || mysql_warning_count(database.mariadb_handle()) == 0) return false;
    return std::ranges::count(shown_values(database, "SHOW WARNINGS"), incomplete_rollback) > 0;
}

mariadb_transaction::mariadb_transaction(connection& database, const guard_settings& settings)
    : guarded_transaction(database, settings), block_(database, settings.state_table, settings.scope) {
    database_.execute(sdk::join("SET net_read_timeout = ", stall_seconds(), ", net_write_timeout = ", stall_seconds()));
    const bool may_commit = !settings_.insert_query.empty() && !is_plain_write(settings_.insert_query);
    if (!may_commit) return;
    if (mariadb_connection(database_.mariadb_handle()) == 0)
        database_.execute("SET autocommit = 1 /*!80029 , xa_detach_on_prepare = OFF */");  // ON forbids temporary tables
    xid_ = sdk::join("'mqb-", database_.rows(database_.sql("SELECT UUID()")).at(0).at(0), '\'');
}

std::optional<statement> mariadb_transaction::defect_query(const table_description& table) const {
    statement query = database_.sql();
    query << "SELECT CONCAT('has the engine ', t.engine, '; run ALTER TABLE ... ENGINE = InnoDB') FROM information_schema.tables t "
             "JOIN information_schema.engines e ON e.engine = t.engine WHERE e.transactions <> 'YES' AND table_name = "
          << value{type::text, table.location.name} << " AND table_schema = ";
    database_.language.append_schema(query, table.location.schema);
    return query;
}

// MySQL has no timeout for idle transactions alone, so that of the session is lowered while one is open.
// Within an XA transaction, the server refuses a procedure's commit. It is never prepared, so it cannot outlive the session.
void mariadb_transaction::begin() {
    database_.execute(sdk::join("SET wait_timeout = ", stall_seconds()));
    begin_with(xid_.empty() ? "BEGIN" : "XA START " + xid_);
}

void mariadb_transaction::submit(std::span<statement> writes) {
    if (writes.empty()) return;
    if (xid_.empty())
        guarded_transaction::submit(writes);
    else
        submit_xa(writes);
    if (has_unproven_table_ || !settings_.insert_query.empty()) probe_rollback();
}

void mariadb_transaction::submit_xa(std::span<statement> writes) {
    const std::vector<std::string> earlier_counts = transaction_control_counts(database_);
    database_.execute("SAVEPOINT mqb_before");
    guarded_transaction::submit(writes);
    require_same_transaction();
    if (transaction_control_counts(database_) != earlier_counts) throw transaction_control_error();
}

void mariadb_transaction::require_same_transaction() {
    try {
        database_.execute("RELEASE SAVEPOINT mqb_before");
    } catch (const sql_error& error) {
        if (error.answer != sdk::status::bad_config) throw;
        throw sql_error(sdk::status::retry, "insert_query: a procedure has hidden an error that ended the transaction, such as a deadlock");
    }
}

// Undoes nothing, but warns as a whole rollback would. After a warning, the batch is still committed, so that it is not repeated.
void mariadb_transaction::probe_rollback() {
    database_.execute("SAVEPOINT mqb_after");
    database_.execute("ROLLBACK TO SAVEPOINT mqb_after");
    if (was_rollback_incomplete(database_) && !has_used_temporary_tables(database_)) has_irreversible_writes_ = true;
    has_unproven_table_ = false;
}

void mariadb_transaction::end(bool commits) {
    if (xid_.empty())
        end_with(commits ? "COMMIT" : "ROLLBACK");
    else
        end_xa(commits);
    if (!commits && was_rollback_incomplete(database_)) has_irreversible_writes_ = true;
    database_.execute("SET wait_timeout = DEFAULT");
    if (!has_irreversible_writes_) return;
    block_.impose(sdk::join("exactly_once needs transactions, but a query, view or trigger has changed a table without them; ",
                            commits ? "" : "undo the failed batch's writes to it, ", "run ALTER TABLE ... ENGINE = InnoDB"));
}

void mariadb_transaction::end_xa(bool commits) {
    try {
        database_.execute("XA END " + xid_);
    } catch (const sql_error&) {
        if (commits) throw;  // after a deadlock, the server accepts only the rollback
    }
    end_with(commits ? sdk::join("XA COMMIT ", xid_, " ONE PHASE") : "XA ROLLBACK " + xid_);
}

}  // namespace mqb::sqlx
