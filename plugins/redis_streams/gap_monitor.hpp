// Reports the entries that a stream has lost before its group read them.
#pragma once

#include "connection.hpp"

#include <mqb/sdk/broker/source_record.hpp>

namespace mqb::redis_streams {

// The index of a group is the number of entries ever added that it has read or passed. The stream's counters give it exactly when
// the group is at either end of the stream. A gap is the amount by which it exceeds the entries that the group is known to have read.
//
// Those are counted here while this input is the only reader. Otherwise they come from the group's `entries-read`, which is null
// for a new group and in Redis 7.0 stays behind after a trim or a restart. The monitor corrects it, so that no other run reports
// the gap again. Threads: one. Errors: as for connection.
class gap_monitor {
public:
    gap_monitor(const sdk::context& context, const config& options, std::string group);

    // Call it at each connect. Returns whether this input has used the group before.
    bool knows_group();
    void note_created_group(connection& server);
    void note_read(std::size_t entries, entry_id last);
    // The number of entries in flight that the stream no longer has. The next connect reports them.
    void note_vanished(std::size_t entries);
    void report_deleted(std::size_t entries) const;
    // No read may be outstanding.
    void check(connection& server) { compare(server, true); }
    // The same in two steps, so that the two commands of the request can follow reads in a pipeline.
    void queue_request(connection& server) const;
    void check(connection& server, const reply& stream, const reply& groups);

    sdk::status control(sdk::control_call& call) { return record_.control(call); }

    // Whether another member has read new entries while this one was connected.
    bool has_seen_competitor() const noexcept { return has_seen_competitor_; }

private:
    struct snapshot;

    std::optional<snapshot> parse_snapshot(const reply& stream_reply, const reply& groups_reply) const;
    void compare(connection& server, const std::optional<snapshot>& taken, bool reports);
    void compare(connection& server, bool reports);
    bool is_replaced(connection& server, const snapshot& now) const;
    std::optional<std::int64_t> expected_index(const snapshot& now) const;
    void report_trimmed(const snapshot& now, std::optional<std::int64_t> missed);
    void correct_counter(connection& server, const snapshot& now);
    void warn_near_limit(const snapshot& now);
    void save();

    const sdk::host_ref host_;
    const std::string stream_, group_;
    broker::source_record record_;
    bool knows_group_ = false, has_checked_ = false, has_seen_competitor_ = false, has_warned_ = false, may_correct_ = true;

    // As of the last check.
    std::optional<std::int64_t> index_;
    entry_id position_, newest_;
    std::int64_t added_ = 0, removed_ = 0;
    std::int64_t deficit_ = 0;  // by how much `entries-read` is behind

    // Since the last check.
    std::int64_t entries_read_ = 0;
    entry_id last_read_;

    std::optional<entry_id> gap_after_;  // further losses at this position belong to the same gap
    std::size_t vanished_ = 0;
};

// The group's item in the reply of XINFO GROUPS.
reply_view find_group(const reply& groups, std::string_view name);

}  // namespace mqb::redis_streams
