// Tells apart the histories in which one LSN means different transactions, for exactly-once delivery.
#pragma once

#include "slot.hpp"
#include "source/transaction_stamps.hpp"
#include "stream_order.hpp"
#include "wal_history.hpp"

namespace mqb::sqlx {

// The system id and the timeline cover a new server and a promotion. A server that is restored from a copy of its files keeps both.
// It shows in a transaction that is newer than all stamped ones but has no higher LSN; a new incarnation then begins at that time.
// The record outlives `mqbridge checkpoint reset`, because the output's state does. Threads: one. Errors: as for support::checkpoint.
class wal_incarnations {
public:
    wal_incarnations(const sdk::context& context, const capture_config& settings);

    // `order` must live until the next call.
    void open(const replication_slot::state& slot, const stream_order& order);
    void begin_transaction(const replication_event& event, transaction_stamps& stamps);
    // Call it before the route gets the messages.
    void save();

private:
    void follow(std::uint32_t timeline, const replication_event& event);

    sdk::host_ref host_;
    capture_record record_;
    wal_history history_;
    const stream_order* order_ = nullptr;
    std::string log_, system_;
    std::string options_;
    bool is_loaded_ = false;
};

}  // namespace mqb::sqlx
