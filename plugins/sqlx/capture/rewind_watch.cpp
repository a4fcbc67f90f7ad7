#include "rewind_watch.hpp"

#include "catalog.hpp"

#include <sstream>

namespace mqb::sqlx {

namespace {

// The server's WAL ended here or earlier when it started: where its recovery ended, or else behind its latest checkpoint.
lsn max_start_position(connection& database) {
    constexpr lsn max_checkpoint_size = 256;
    const statement query = database.sql("SELECT coalesce(pg_last_wal_replay_lsn(), checkpoint_lsn)::text FROM pg_control_checkpoint()");
    const lsn start = parse_lsn(database.rows(query).at(0).at(0)).value();
    return std::min(start + max_checkpoint_size, flushed_position(database));
}

}  // namespace

bool rewind_watch::has_lost_slot(const replication_slot::state& slot) {
    return slot.follows_loss || (slot.needs_snapshot && !record_.load().empty());
}

// A restored backup has no slots, and may have passed the saved position since. Only a server that has kept running rules that out.
bool rewind_watch::may_be_rewound(connection& database, const replication_slot::state& slot, const stream_order& order) {
    server_start_ = database.rows(database.sql("SELECT extract(epoch FROM pg_postmaster_start_time())::text")).at(0).at(0);
    std::uint32_t timeline = 0;
    lsn position = 0;
    std::string start;
    std::istringstream(record_.load()) >> timeline >> position >> start;
    if (start == server_start_) return false;
    const bool is_behind = position > 0 && (max_start_position(database) < position || order.timeline_at(position - 1) != timeline);
    return is_behind || (has_lost_slot(slot) && !slot.was_invalidated);
}

void rewind_watch::save(lsn position, const stream_order& order) {
    record_.save(sdk::join(order.timeline_at(position - 1), ' ', position, ' ', server_start_));
}

}  // namespace mqb::sqlx
