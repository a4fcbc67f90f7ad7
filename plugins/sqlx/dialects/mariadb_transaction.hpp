// Guards a MariaDB or MySQL transaction against procedures that end it, and against tables without transactions.
#pragma once

#include "scope_block.hpp"
#include "sql/guarded_transaction.hpp"

namespace mqb::sqlx {

// Directly after a rollback: a table without transactions has kept its changes. False for other databases.
bool was_rollback_incomplete(connection& database);

class mariadb_transaction final : public guarded_transaction {
public:
    mariadb_transaction(connection& database, const guard_settings& settings);

    void require_unblocked() override { block_.require_absent(); }
    void begin() override;
    void submit(std::span<statement> writes) override;
    void commit() override { end(true); }

private:
    std::optional<statement> defect_query(const table_description& table) const override;
    void roll_back() override { end(false); }
    int stall_seconds() const noexcept { return (settings_.stall_timeout_ms - 1) / 1000 + 1; }
    void submit_xa(std::span<statement> writes);
    void require_same_transaction();
    void probe_rollback();
    void end(bool commits);
    void end_xa(bool commits);

    scope_block block_;
    std::string xid_;  // quoted; empty unless the transactions are XA transactions
    bool has_irreversible_writes_ = false;
};

}  // namespace mqb::sqlx
