// A transaction that a frozen host cannot keep open, and that notices writes which a rollback would not undo.
#pragma once

#include "connection.hpp"

#include <mqb/sdk/host.hpp>

#include <set>

namespace mqb::sqlx {

// The texts are borrowed, and must outlive the transaction.
struct guard_settings {
    sdk::host_ref host;
    int stall_timeout_ms;
    std::size_t max_tables;         // that are remembered as checked
    std::string_view insert_query;  // empty unless the route supplies the statement
    std::string_view state_table;   // with the columns `id` and `log`
    std::string scope;
};

// One object, from dialect::guard_transactions, serves the consecutive transactions of a connection. This class suffices for a
// database in which every write is transactional and locks end with their process. Threads: one. Errors: as for connection.
class guarded_transaction {
public:
    // `database` must outlive it.
    guarded_transaction(connection& database, guard_settings settings) : database_(database), settings_(std::move(settings)) {}
    guarded_transaction(const guarded_transaction&) = delete;
    guarded_transaction& operator=(const guarded_transaction&) = delete;
    virtual ~guarded_transaction() = default;

    // Throws bad_config unless the table's rows commit and survive together with those of other tables.
    void require_transactional(const table_description& table);
    // Throws bad_config if an earlier run has written to a table without transactions. The state table must exist.
    virtual void require_unblocked() {}

    virtual void begin() { begin_with(std::string(database_.language.text.begin)); }
    // As connection::submit, but without a commit.
    virtual void submit(std::span<statement> writes);
    virtual void commit() { end_with("COMMIT"); }
    // Rolls back if a transaction is open and `cause` has left the connection usable.
    void abandon(const sql_error& cause);

protected:
    // Its row, if it has one, describes the table's defect and the remedy. Nothing: no table can have one.
    virtual std::optional<statement> defect_query(const table_description& /*table*/) const { return {}; }
    virtual void roll_back() { end_with("ROLLBACK"); }
    // After a lock could not be taken.
    virtual void end_stalled_sessions() {}

    void begin_with(const std::string& command);
    void end_with(const std::string& command);

    connection& database_;
    const guard_settings settings_;
    bool has_unproven_table_ = false;  // its triggers, or the tables behind a view, have not been tried yet

private:
    std::set<std::string> checked_tables_;
    bool is_open_ = false;
};

}  // namespace mqb::sqlx
