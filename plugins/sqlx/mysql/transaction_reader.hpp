// Reads the transactions that follow a position, each with the rows that it commits.
#pragma once

#include "binlog/assembler.hpp"
#include "log_link.hpp"
#include "position.hpp"

namespace mqb::sqlx::mysql {

// The rows of an XA transaction are logged when it is prepared, and another GTID commits them. To find them after a restart, the reader
// begins before the oldest prepared one, and replays the log up to the position without returning anything.
// Errors: as for log_link and binlog::assembler.
class transaction_reader {
public:
    // `scope` must outlive it.
    transaction_reader(std::unique_ptr<connection> session, bool is_mariadb, const position& start, binlog::capture_scope& scope,
                       std::string spool_directory, std::size_t memory_bytes = SIZE_MAX);

    // Reads one event, and sets `completed` if that ends a transaction. Returns false if no event has arrived.
    // A transaction is `xa_committed` only if its rows were prepared before the start, and are therefore missing.
    bool read_event(std::optional<binlog::transaction>& completed);
    pollfd watched() const noexcept { return link_.watched(); }

    const std::optional<binlog::transaction>& incomplete() const noexcept { return assembler_.current(); }
    // The end of the last event that is not part of an incomplete transaction.
    const log_coordinates& place() const noexcept { return place_; }
    const log_mark& mark() const noexcept { return mark_; }
    std::optional<std::string> xa_gtids() const;

private:
    struct prepared_transaction {
        std::string xa_id, earlier_gtids;
        binlog::spool rows;
        std::vector<binlog::table_effect> effects;
    };

    void follow_place(const binlog::event& source);
    void resolve_xa(binlog::transaction& completed);

    binlog::gtid_set passed_;  // at the start
    binlog::gtid_set seen_;
    log_link link_;
    binlog::event_parser parser_;
    binlog::assembler assembler_;
    std::deque<prepared_transaction> prepared_;  // oldest first
    log_coordinates place_;
    std::uint64_t offset_ = 0;  // the end of the last event
    log_mark mark_;
    bool is_replaying_;
};

}  // namespace mqb::sqlx::mysql
