#include "rewind_watch.hpp"

#include "catalog.hpp"

#include <sstream>

namespace mqb::sqlx {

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
    const bool is_behind = position > 0 && (flushed_position(database) < position || order.timeline_at(position - 1) != timeline);
    return is_behind || (has_lost_slot(slot) && !slot.was_invalidated);
}

void rewind_watch::save(lsn position, const stream_order& order) {
    record_.save(sdk::join(order.timeline_at(position - 1), ' ', position, ' ', server_start_));
}

}  // namespace mqb::sqlx
