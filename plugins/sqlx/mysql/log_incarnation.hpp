// Tells apart the histories in which one GTID means different transactions, for exactly-once delivery.
#pragma once

#include "session.hpp"
#include "source/transaction_stamps.hpp"

namespace mqb::sqlx::mysql {

// Each origin of GTIDs is a log, so stamps survive a failover. The record has the incarnation's name and the furthest transaction that
// was stamped, which can be ahead of the saved position. The name stays as long as the server has that transaction.
// A route that goes back under a new group takes over the record of its previous one, and is a new reader of the same logs.
// Threads: one. Errors: as for connection and support::checkpoint.
class log_incarnation {
public:
    // The references must outlive it.
    log_incarnation(const support::checkpoint_context& context, const capture_settings& settings);

    // Throws history_lost if the server lacks a stamped transaction, unless `start` begins a new stream.
    void open(const session& link, const position& start, bool is_new_stream, support::interrupter& cancellation);
    // `reached` is the position before it. Throws binlog::unreadable if its number has been passed.
    void begin_transaction(const binlog::gtid& id, const position& reached, transaction_stamps& stamps);
    // Call it before the route gets the messages, and before saving the position of a new stream.
    void save();
    // All messages are settled, and the stream has stopped at a transaction that the user may skip.
    void stop();
    const std::string& text() const noexcept { return incarnation_; }

private:
    std::string record_of_previous_cursor(const session& link, const position& start, support::interrupter& cancellation);

    const support::checkpoint_context& context_;
    const capture_settings& settings_;
    saved_text record_, last_cursor_;
    const std::string cursor_;
    std::string first_cursor_;  // which names the logs
    std::string name_, incarnation_;
    position furthest_;
    bool is_saved_ = true, has_gone_back_ = false;
};

}  // namespace mqb::sqlx::mysql
