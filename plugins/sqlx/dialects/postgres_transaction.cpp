#include "postgres_transaction.hpp"

namespace mqb::sqlx {

namespace {

// The first key of a shared advisory lock that marks these transactions in PostgreSQL. The second is the holder's stall timeout.
constexpr int stall_marker = 0x6D716231;

}  // namespace

postgres_transaction::postgres_transaction(connection& database, const guard_settings& settings) : guarded_transaction(database, settings) {
    postgres_transaction::end_stalled_sessions();
}

std::optional<statement> postgres_transaction::defect_query(const table_description& table) const {
    statement query = database_.sql();
    query << "SELECT CASE relkind WHEN 'f' THEN 'is or has a foreign table; write to its server directly' "
             "ELSE 'is unlogged; run ALTER TABLE ... SET LOGGED' END FROM pg_class, to_regclass("
          << value{type::text, table.sql_name}
          << ") root WHERE (relkind = 'f' OR relpersistence = 'u') "
             "AND oid IN (SELECT root UNION SELECT relid FROM pg_partition_tree(root))";
    return query;
}

void postgres_transaction::begin() {
    guarded_transaction::begin();
    has_writes_ = false;
    const int timeout = settings_.stall_timeout_ms;
    database_.execute(sdk::join("SET LOCAL idle_in_transaction_session_timeout = ", timeout, "; SET LOCAL lock_timeout = ", timeout,
                                "; SELECT set_config('synchronous_commit', 'on', true) WHERE current_setting('synchronous_commit') = 'off'",
                                "; SELECT pg_advisory_xact_lock_shared(", stall_marker, ", ", timeout, ')'));
}

void postgres_transaction::submit(std::span<statement> writes) {
    if (writes.empty()) return;
    has_writes_ = true;
    database_.submit(writes);
}

void postgres_transaction::commit() {
    if (has_writes_) require_logged_writes();
    guarded_transaction::commit();
}

// Reading pg_locks briefly holds up the server's lock manager, so not every transaction does it.
void postgres_transaction::require_logged_writes() {
    const auto now = std::chrono::steady_clock::now();
    if (!has_unproven_table_ && now < next_lock_check_) return;
    const text_rows tables = database_.rows(
        database_.sql("SELECT c.oid::regclass::text FROM pg_locks l JOIN pg_class c ON c.oid = l.relation WHERE l.pid = pg_backend_pid() "
                      "AND l.mode = 'RowExclusiveLock' AND (c.relkind = 'f' OR (c.relkind = 'r' AND c.relpersistence = 'u'))"));
    if (!tables.empty()) {
        roll_back();
        throw sdk::bad_config(
            "exactly_once needs durable transactions, but a query, view or trigger writes to the unlogged or foreign table ",
            tables.front().at(0), "; run ALTER TABLE ... SET LOGGED, or write to its server directly");
    }
    has_unproven_table_ = false;
    next_lock_check_ = now + std::chrono::seconds(1);
}

// PostgreSQL does not count a session as idle while it waits for the rest of a pipeline or COPY.
void postgres_transaction::end_stalled_sessions() {
    const std::string query = sdk::join(
        "SELECT pg_terminate_backend(pid) FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE locktype = 'advisory' AND objsubid = 2 "
        "AND classid = ",
        stall_marker,
        " AND usename = current_user AND datname = current_database() AND wait_event_type = 'Client' "
        "AND state_change < clock_timestamp() - objid::bigint * interval '1 millisecond'");
    if (!database_.rows(database_.sql(query)).empty())
        settings_.host.warn("rolled back the transaction of another connection, which was silent for longer than its stall_timeout");
}

}  // namespace mqb::sqlx
