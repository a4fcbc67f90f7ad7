// The stream of changes from a slot, and the position that may be confirmed to the server.
#pragma once

#include "change_encoder.hpp"
#include "drivers/postgres.hpp"
#include "table_selection.hpp"
#include "wal_incarnations.hpp"

#include <deque>

namespace mqb::sqlx {

// How many messages of the oldest unconfirmed transaction are settled. The server can only resend a transaction as a whole.
struct partial_transaction {
    lsn commit = 0;
    std::int64_t time_us = 0;
    std::uint64_t settled = 0;
    bool operator==(const partial_transaction&) const = default;
};

// The transactions that an earlier connection has settled, which a restarted server sends again. A restored server reuses their
// positions for new transactions, so the commit time is needed as well.
struct settled_history {
    lsn end = 0;
    std::int64_t latest_time_us = 0;
};

// Transactions are passed on as they arrive, so their size does not matter. Threads: one. Errors: as for connection.
class replication_stream {
public:
    // All references must outlive it. `start` is the position of the slot. Without `incarnations`, messages get no stamps.
    replication_stream(const capture_config& with, const std::string& slot, postgres& replication, table_selection& selection,
                       backlog& messages, std::uint64_t settled_end, lsn start, settled_history history, partial_transaction resumed,
                       wal_incarnations* incarnations);
    replication_stream(const replication_stream&) = delete;
    ~replication_stream() { replication_.end_replication(); }

    // Adds what has arrived to the backlog, until that holds a batch or snapshot rows are due. Returns false if it has run out of data.
    bool read(change_encoder& encoder, const snapshots::engine& engine, const sdk::receive_call& call);
    // The messages before this number are settled.
    void settled(std::uint64_t end);
    // Sends a status update if the position has advanced or one is due.
    void report();
    // Asks the server how far it has read.
    void request_position() { send_status(true); }

    settled_history history() const noexcept { return {std::max(history_.end, confirmed_), history_.latest_time_us}; }
    partial_transaction partial() const noexcept;
    bool is_in_transaction() const noexcept { return is_in_transaction_; }
    bool has_begun_transaction() const noexcept { return !resumed_; }
    // Every transaction that was committed before this position has been read.
    lsn received() const noexcept { return received_; }

    // Gets the commit position and time of each transaction, also of a repeated one.
    std::function<void(lsn, std::int64_t)> on_transaction;

private:
    void handle(const replication_event& event, change_encoder& encoder);
    void begin_transaction(const replication_event& event);
    void add_message(const replication_event& event, change_encoder& encoder);
    void update_floor();
    void reach(lsn position);
    void send_status(bool wants_reply);

    const capture_config& config_;
    postgres& replication_;
    table_selection& selection_;
    backlog& backlog_;
    wal_incarnations* incarnations_;
    settled_history history_;
    pgoutput_decoder decoder_;
    std::deque<std::pair<std::uint64_t, lsn>> boundaries_;  // the position to confirm once the messages before a number are settled
    std::deque<std::pair<std::uint64_t, partial_transaction>> unconfirmed_;  // by the number of the first message
    std::optional<partial_transaction> resumed_;                             // until the first transaction
    std::uint64_t settled_end_;
    lsn received_, confirmed_, reported_;
    bool is_in_transaction_ = false, is_repeated_ = false;
    broker::pace status_;
    std::optional<broker::clock::time_point> unanswered_since_;
};

}  // namespace mqb::sqlx
