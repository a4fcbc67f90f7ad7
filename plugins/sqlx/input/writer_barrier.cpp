#include "writer_barrier.hpp"

namespace mqb::sqlx {

namespace {

// Rows can still get a value that is not unique until the clock has moved on, which takes a second for many column types. PostgreSQL
// reads the clock for now() shortly before a transaction appears in pg_locks.
int usual_delay_ms(const config& with, dialect language, const table_description& table, const column& cursor) {
    const bool is_unique = std::ranges::find(table.unique_keys, std::vector{cursor.name}) != table.unique_keys.end();
    if (language == dialect::postgres && cursor.kind == type::timestamp && cursor.declared_type.find("(0)") == std::string::npos)
        return 100;
    return !is_unique || (language == dialect::mariadb && !with.single_writer) ? 1000 : 0;
}

void report_limits_of_locks(connection& database, const table_description& table, broker::guarantee& guarantee) {
    statement query = database.sql("SELECT 1 FROM information_schema.tables WHERE engine = 'InnoDB' AND NOT @@read_only");
    query << " AND table_schema = " << value{type::text, table.location.schema};
    query << " AND table_name = " << value{type::text, table.location.name};
    if (database.rows(query).empty())
        guarantee.weakened("the cursor can skip late commits in a view, another engine or a replica; read an InnoDB table on the primary");
}

}  // namespace

writer_barrier::writer_barrier(sdk::host_ref host, const config& with, connection& database, const table_description& table,
                               const column& cursor, broker::guarantee& guarantee)
    : host_(host), database_(database) {
    const bool is_postgres = database.language == dialect::postgres, is_integer = cursor.kind == type::integer;
    delay_ = milliseconds(with.cursor_delay_ms.value_or(usual_delay_ms(with, database.language, table, cursor)));
    if (lower_case(cursor.declared_type) == "date")
        guarantee.weakened(
            "cursor_column is a date, so a row that is added later on the same day can be skipped; use a timestamp or a sequence");
    locks_rows_ = database.language == dialect::mariadb && with.connect_record && !with.single_writer;
    if (locks_rows_) report_limits_of_locks(database, table, guarantee);
    if (locks_rows_ && !is_integer && !with.cursor_delay_ms)
        guarantee.weakened("the cursor can skip the rows of a slow statement; set cursor_delay_ms above the duration of the longest write");
    if (!is_postgres || with.single_writer) return;
    if (database.rows(database.sql("SELECT pg_is_in_recovery()")).at(0).at(0) == "true") {
        guarantee.weakened("a standby cannot see the primary's open transactions, so the cursor can skip rows; read from the primary");
        return;
    }
    const std::string here = "database = (SELECT oid FROM pg_database WHERE datname = current_database())";
    if (!is_integer) {
        condition_ = sdk::join("(pid IS NULL AND ", here,
                               ") OR (locktype = 'virtualxid' AND granted AND pid IN "
                               "(SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND usesysid IS NOT NULL))");
        return;
    }
    // nextval() locks its sequence until the transaction ends. Without a known sequence, any writer counts.
    condition_ = sdk::join("locktype = 'relation' AND mode = 'RowExclusiveLock' AND ", here);
    for (const auto& sequence :
         database.rows(database.sql("SELECT seqrelid, seqcache FROM pg_sequence WHERE seqrelid = to_regclass(pg_get_serial_sequence(")
                       << value{type::text, table.sql_name} << "," << value{type::text, cursor.name} << "))")) {
        condition_ += " AND relation = " + sequence[0];
        if (sequence[1] != "1")
            guarantee.weakened(sdk::join("the sequence of ", broker::quoted(cursor.name), " has CACHE ", sequence[1],
                                         ", so its values are used out of order and the cursor can skip rows; set CACHE 1"));
    }
}

bool writer_barrier::read(statement query, const stoppable_visitor& each) {
    if (locks_rows_) query << " LOCK IN SHARE MODE";
    try {
        return database_.stream(std::move(query), each);
    } catch (const sql_error& error) {
        if (!locks_rows_ || error.answer != sdk::status::retry) throw;
        // Reconnecting discards the part of the page that was read.
        throw sdk::disconnected("new rows are held back by an open transaction: ", error.what());
    }
}

void writer_barrier::begin() {
    began_ = broker::clock::now();
    awaited_.reset();
    has_warned_ = false;
}

writer_barrier::transactions writer_barrier::running() const {
    transactions all;
    statement query = database_.sql("SELECT virtualtransaction, pid FROM pg_locks WHERE pid IS DISTINCT FROM pg_backend_pid() AND (");
    for (const auto& row : database_.rows(query << condition_ << ")")) all.emplace(row[0], row[1]);
    return all;
}

bool writer_barrier::is_passed() {
    constexpr std::chrono::seconds patience{30};
    const auto waited = broker::clock::now() - began_;
    if (waited < delay_) return false;
    if (condition_.empty() || (awaited_ && awaited_->empty())) return true;
    const transactions now = running();
    if (!awaited_) awaited_ = now;
    bool may_have_prepared = false;  // PREPARE TRANSACTION changes the name
    std::erase_if(*awaited_, [&](const auto& one) {
        may_have_prepared = may_have_prepared || (!now.contains(one.first) && !one.second.empty());
        return !now.contains(one.first);
    });
    for (const auto& one : now)
        if (may_have_prepared && one.second.empty()) awaited_->insert(one);
    if (!awaited_->empty() && waited > patience + delay_ && !std::exchange(has_warned_, true)) {
        const std::string& process = awaited_->begin()->second;
        host_.warning("new rows are held back until ",
                      process.empty() ? "a prepared transaction" : "the transaction of server process " + process,
                      " ends, because it could still add earlier rows");
    }
    return awaited_->empty();
}

}  // namespace mqb::sqlx
