// Stamps the entries of a consumer group for exactly-once delivery.
#pragma once

#include "backlog.hpp"
#include "reuse_guard.hpp"

#include <mqb/sdk/log_source.hpp>
#include <mqb/sdk/positions_control.hpp>

namespace mqb::redis_streams {

// A position is an entry's id. A stream has no identity, so the first input gives it one: a group that reads nothing, at a random
// position beyond all entries. Creating a group is atomic, and it is replicated and deleted with its stream.
// Threads: one. Errors: disconnected if the stream was recreated, and as for connection and reuse_guard.
class entry_stamper {
public:
    static constexpr std::string_view marker_group = "mqbridge-incarnation";

    entry_stamper(const sdk::context& context, std::string_view stream, std::string group);

    // Returns whether it has created the marker group.
    bool attach(connection& server);
    // The group has delivered these entries for the first time.
    void note_read(entry_id first, entry_id last);
    // `oldest_held` limits the floor, because the server forgets a pending entry that is trimmed.
    void begin_batch(connection& server, entry_id oldest_held);
    void stamp(const backlog::entry& entry, sdk::added_message message);
    void finish_batch() { guard_.save(); }
    // Throws rejected if the gap is in another log.
    void require_own(const sdk::position_gap& gap) const;

private:
    bool require_marker(connection& server);
    void compare_history(connection& server);

    const std::string stream_;
    const std::string group_;
    const std::string source_ = "redis:" + stream_;
    const std::uint16_t flags_ = sdk::reader_flags(source_);
    reuse_guard guard_;
    std::string incarnation_;
    sdk::log_position floor_;
    entry_id last_read_;
    broker::clock::time_point trusted_until_;
    std::size_t stamped_ = 0;  // since the floor was fetched
    sdk::stamp_writer writer_;
};

}  // namespace mqb::redis_streams
