// A transaction that a frozen host cannot keep open, and that notices writes which a rollback would not undo.
#pragma once

#include "dialects/scope_block.hpp"

#include <mqb/sdk/host.hpp>

#include <chrono>
#include <set>

namespace mqb::sqlx {

// One object serves the consecutive transactions of a connection. Threads: one. Errors: as for connection.
class guarded_transaction {
public:
    // The references must outlive it.
    guarded_transaction(sdk::host_ref host, const config& options, connection& database, std::string_view scope);

    // Throws bad_config unless the table's rows commit and survive together with those of other tables.
    void require_transactional(const table_description& table);
    // Throws bad_config if an earlier run has written to a table without transactions. The tables of stamps must exist.
    void require_unblocked() { block_.require_absent(); }

    void begin();
    // As connection::submit, but without a commit.
    void submit(std::span<statement> writes);
    void commit();
    // Rolls back if a transaction is open and `cause` has left the connection usable.
    void abandon(const sql_error& cause);

private:
    void begin_mariadb();
    void submit_xa(std::span<const statement> writes);
    void probe_rollback();
    void end(const std::string& command);
    void end_xa(bool commits);
    void end_stalled_sessions();
    void require_same_transaction();
    void require_logged_writes();

    sdk::host_ref host_;
    const config& config_;
    connection& database_;
    scope_block block_;
    std::string xid_;  // quoted; empty unless the transactions are XA transactions
    std::set<std::string> checked_tables_;
    std::chrono::steady_clock::time_point next_lock_check_;
    bool has_writes_ = false;
    bool has_irreversible_writes_ = false;
    bool is_open_ = false;
    bool has_unproven_table_ = false;  // its triggers, or the tables behind a view, have not been tried yet
};

}  // namespace mqb::sqlx
