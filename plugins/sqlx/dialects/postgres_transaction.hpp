// Guards a PostgreSQL transaction with timeouts, and looks among its locks for unlogged and foreign tables.
#pragma once

#include "sql/guarded_transaction.hpp"

#include <chrono>

namespace mqb::sqlx {

class postgres_transaction final : public guarded_transaction {
public:
    postgres_transaction(connection& database, const guard_settings& settings);

    void begin() override;
    void submit(std::span<statement> writes) override;
    void commit() override;

private:
    std::optional<statement> defect_query(const table_description& table) const override;
    void end_stalled_sessions() override;
    void require_logged_writes();

    std::chrono::steady_clock::time_point next_lock_check_;
    bool has_writes_ = false;
};

}  // namespace mqb::sqlx
