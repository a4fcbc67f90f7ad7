// Keeps a cursor from passing rows that are not committed yet.
//
// A transaction takes its sequence value or timestamp before it commits, so a row can appear behind one that is already visible. Such a
// transaction was running when the visible row was discovered. PostgreSQL lists running transactions in pg_locks, for any user.
// InnoDB does not, but makes a locking read wait for the uncommitted rows in its range.
#pragma once

#include "options/config.hpp"
#include "source/source.hpp"

#include <map>

namespace mqb::sqlx {

// Threads: one. Errors: as for connection.
class writer_barrier {
public:
    // `database` must outlive it.
    writer_barrier(sdk::host_ref host, const config& with, connection& database, const table_description& table, const column& cursor);

    // The ways in which the cursor can skip rows although it waits.
    std::span<const std::string> risks() const noexcept { return risks_; }
    // Call it after discovering new rows.
    void begin();
    // Whether every transaction that could still add a row before those has ended.
    bool is_passed();
    // As connection::stream, for a query of those rows.
    bool read(statement query, const stoppable_visitor& each);

private:
    using transactions = std::map<std::string, std::string>;  // the process of each; empty for a prepared transaction
    transactions running() const;

    sdk::host_ref host_;
    connection& database_;
    std::string writers_query_;  // empty if there is nothing to look up
    std::vector<std::string> risks_;
    milliseconds delay_{};
    broker::clock::time_point began_;
    std::optional<transactions> awaited_;
    bool locks_rows_ = false;
    bool has_warned_ = false;
};

}  // namespace mqb::sqlx
