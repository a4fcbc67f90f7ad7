#include "guarded_transaction.hpp"

#include "dialects/mariadb_errors.hpp"
#include "query_kind.hpp"

#include <mysql.h>

namespace mqb::sqlx {

namespace {

// The first key of a shared advisory lock that marks these transactions in PostgreSQL. The second is the holder's stall timeout.
constexpr int stall_marker = 0x6D716231;

int stall_seconds(const config& options) { return (options.stall_timeout_ms - 1) / 1000 + 1; }

// The query has a row if the table is unsuitable.
statement table_defect_query(const connection& database, const table_description& table) {
    statement query = database.sql();
    if (database.language == dialect::postgres) {
        query << "SELECT CASE relkind WHEN 'f' THEN 'is or has a foreign table; write to its server directly' "
                 "ELSE 'is unlogged; run ALTER TABLE ... SET LOGGED' END FROM pg_class, to_regclass("
              << value{type::text, table.sql_name}
              << ") root WHERE (relkind = 'f' OR relpersistence = 'u') "
                 "AND oid IN (SELECT root UNION SELECT relid FROM pg_partition_tree(root))";
        return query;
    }
    query << "SELECT CONCAT('has the engine ', t.engine, '; run ALTER TABLE ... ENGINE = InnoDB') FROM information_schema.tables t "
             "JOIN information_schema.engines e ON e.engine = t.engine WHERE e.transactions <> 'YES' AND table_name = "
          << value{type::text, table.location.name} << " AND table_schema = ";
    if (table.location.schema.empty())
        query << "DATABASE()";
    else
        query << value{type::text, table.location.schema};
    return query;
}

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

bool was_rollback_incomplete(connection& database) {
    constexpr std::string_view incomplete_rollback = "1196";
    if (mysql_warning_count(database.mariadb_handle()) == 0) return false;
    return std::ranges::count(shown_values(database, "SHOW WARNINGS"), incomplete_rollback) > 0;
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

guarded_transaction::guarded_transaction(sdk::host_ref host, const config& options, connection& database, std::string_view scope)
    : host_(host), config_(options), database_(database), block_(database, scope) {
    end_stalled_sessions();
    if (database_.language != dialect::mariadb) return;
    database_.execute(sdk::join("SET net_read_timeout = ", stall_seconds(config_), ", net_write_timeout = ", stall_seconds(config_)));
    const bool may_commit = !config_.insert_query.text.empty() && !is_plain_write(config_.insert_query.text);
    if (!may_commit) return;
    if (mariadb_connection(database_.mariadb_handle()) == 0)
        database_.execute("SET autocommit = 1 /*!80029 , xa_detach_on_prepare = OFF */");  // ON forbids temporary tables
    xid_ = sdk::join("'mqb-", database_.rows(database_.sql("SELECT UUID()")).at(0).at(0), '\'');
}

void guarded_transaction::require_transactional(const table_description& table) {
    if (database_.language == dialect::sqlite || checked_tables_.contains(table.sql_name)) return;
    const text_rows defects = database_.rows(table_defect_query(database_, table));
    if (!defects.empty())
        throw sdk::bad_config("exactly_once needs durable transactions, but the table ", table.sql_name, ' ', defects.front().at(0));
    if (checked_tables_.size() > config_.max_destinations) checked_tables_.clear();
    checked_tables_.insert(table.sql_name);
    has_unproven_table_ = true;
}

// MySQL has no timeout for idle transactions alone, so that of the session is lowered while one is open.
// Within an XA transaction, the server refuses a procedure's commit. It is never prepared, so it cannot outlive the session.
void guarded_transaction::begin_mariadb() {
    database_.execute(sdk::join("SET wait_timeout = ", stall_seconds(config_)));
    database_.execute(xid_.empty() ? "BEGIN" : "XA START " + xid_);
}

void guarded_transaction::begin() {
    if (database_.language == dialect::mariadb)
        begin_mariadb();
    else
        database_.execute(database_.language == dialect::sqlite ? "BEGIN IMMEDIATE" : "BEGIN");
    is_open_ = true;
    has_writes_ = false;
    if (database_.language != dialect::postgres) return;
    const int timeout = config_.stall_timeout_ms;
    database_.execute(sdk::join("SET LOCAL idle_in_transaction_session_timeout = ", timeout, "; SET LOCAL lock_timeout = ", timeout,
                                "; SELECT set_config('synchronous_commit', 'on', true) WHERE current_setting('synchronous_commit') = 'off'",
                                "; SELECT pg_advisory_xact_lock_shared(", stall_marker, ", ", timeout, ')'));
}

void guarded_transaction::submit(std::span<statement> writes) {
    if (writes.empty()) return;
    has_writes_ = true;
    if (database_.language == dialect::postgres) return database_.submit(writes);
    for (statement& write : writes) write.has_message_values = true;
    if (xid_.empty()) {
        for (const statement& write : writes) database_.query(write);
    } else {
        submit_xa(writes);
    }
    if (database_.language == dialect::mariadb && (has_unproven_table_ || !config_.insert_query.text.empty())) probe_rollback();
}

void guarded_transaction::submit_xa(std::span<const statement> writes) {
    const std::vector<std::string> earlier_counts = transaction_control_counts(database_);
    database_.execute("SAVEPOINT mqb_before");
    for (const statement& write : writes) database_.query(write);
    require_same_transaction();
    if (transaction_control_counts(database_) != earlier_counts) throw transaction_control_error();
}

// Undoes nothing, but warns as a whole rollback would. After a warning, the batch is still committed, so that it is not repeated.
void guarded_transaction::probe_rollback() {
    database_.execute("SAVEPOINT mqb_after");
    database_.execute("ROLLBACK TO SAVEPOINT mqb_after");
    if (was_rollback_incomplete(database_) && !has_used_temporary_tables(database_)) has_irreversible_writes_ = true;
    has_unproven_table_ = false;
}

void guarded_transaction::commit() {
    if (database_.language == dialect::postgres && has_writes_) require_logged_writes();
    end("COMMIT");
}

// Reading pg_locks briefly holds up the server's lock manager, so not every transaction does it.
void guarded_transaction::require_logged_writes() {
    const auto now = std::chrono::steady_clock::now();
    if (!has_unproven_table_ && now < next_lock_check_) return;
    const text_rows tables = database_.rows(
        database_.sql("SELECT c.oid::regclass::text FROM pg_locks l JOIN pg_class c ON c.oid = l.relation WHERE l.pid = pg_backend_pid() "
                      "AND l.mode = 'RowExclusiveLock' AND (c.relkind = 'f' OR (c.relkind = 'r' AND c.relpersistence = 'u'))"));
    if (!tables.empty()) {
        end("ROLLBACK");
        throw sdk::bad_config(
            "exactly_once needs durable transactions, but a query, view or trigger writes to the unlogged or foreign table ",
            tables.front().at(0), "; run ALTER TABLE ... SET LOGGED, or write to its server directly");
    }
    has_unproven_table_ = false;
    next_lock_check_ = now + std::chrono::seconds(1);
}

void guarded_transaction::abandon(const sql_error& cause) {
    if (!is_open_ || cause.answer == sdk::status::disconnected) return;
    end("ROLLBACK");
    if (cause.answer == sdk::status::retry) end_stalled_sessions();
}

void guarded_transaction::end(const std::string& command) {
    const bool commits = command == "COMMIT";
    if (xid_.empty())
        database_.execute(command);
    else
        end_xa(commits);
    is_open_ = false;
    if (database_.language != dialect::mariadb) return;
    if (!commits && was_rollback_incomplete(database_)) has_irreversible_writes_ = true;
    database_.execute("SET wait_timeout = DEFAULT");
    if (!has_irreversible_writes_) return;
    block_.impose(sdk::join("exactly_once needs transactions, but a query, view or trigger has changed a table without them; ",
                            commits ? "" : "undo the failed batch's writes to it, ", "run ALTER TABLE ... ENGINE = InnoDB"));
}

void guarded_transaction::end_xa(bool commits) {
    try {
        database_.execute("XA END " + xid_);
    } catch (const sql_error&) {
        if (commits) throw;  // after a deadlock, the server accepts only the rollback
    }
    database_.execute(commits ? sdk::join("XA COMMIT ", xid_, " ONE PHASE") : "XA ROLLBACK " + xid_);
}

// PostgreSQL does not count a session as idle while it waits for the rest of a pipeline or COPY.
void guarded_transaction::end_stalled_sessions() {
    if (database_.language != dialect::postgres) return;
    const std::string query = sdk::join(
        "SELECT pg_terminate_backend(pid) FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE locktype = 'advisory' AND objsubid = 2 "
        "AND classid = ",
        stall_marker,
        " AND usename = current_user AND datname = current_database() AND wait_event_type = 'Client' "
        "AND state_change < clock_timestamp() - objid::bigint * interval '1 millisecond'");
    if (!database_.rows(database_.sql(query)).empty())
        host_.warn("rolled back the transaction of another connection, which was silent for longer than its stall_timeout_ms");
}

void guarded_transaction::require_same_transaction() {
    try {
        database_.execute("RELEASE SAVEPOINT mqb_before");
    } catch (const sql_error& error) {
        if (error.answer != sdk::status::bad_config) throw;
        throw sql_error(sdk::status::retry, "insert_query: a procedure has hidden an error that ended the transaction, such as a deadlock");
    }
}

}  // namespace mqb::sqlx
