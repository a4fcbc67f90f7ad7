// Tells a source that went back in time from one that has only lost changes, because a mirror may then have the only copy of some rows.
#pragma once

#include "slot.hpp"
#include "stream_order.hpp"

namespace mqb::sqlx {

// A slot that is behind the last transaction which the route has read must send that transaction again, unless the server was restored.
// Invariant: the record is saved only for a slot with its final name, and removed only after the repairs for a break are scheduled.
// Threads: one. Errors: as for connection and checkpoint.
class rewind_watch {
public:
    // `record` must outlive it.
    rewind_watch(capture_record& record, std::string_view publication);

    // Whether the route has read from another slot before this one.
    bool has_lost_slot(const replication_slot::state& slot);
    bool may_be_rewound(connection& database, const replication_slot::state& slot, const stream_order& order);
    // Whether the last may_be_rewound() found the server's WAL behind what the route had read. Otherwise it only could not rule that out.
    bool is_behind() const noexcept { return is_behind_; }
    void note_transaction(lsn commit, std::int64_t time_us) noexcept;
    bool awaits_repeat() const noexcept { return awaits_repeat_; }
    // True once, if the stream has reached `position` without the transaction that it had to repeat.
    bool has_diverged(lsn position) noexcept;
    // Call it regularly after may_be_rewound(), with the position that the stream has reached.
    void save(lsn position, const stream_order& order);
    bool has_unsaved_commit() const noexcept { return last_commit_ != saved_commit_; }
    void clear() { record_.save({}); }

private:
    capture_record& record_;
    std::uint64_t publication_hash_;
    std::string server_start_;
    lsn last_commit_ = 0;
    lsn saved_commit_ = 0;
    std::int64_t last_time_us_ = 0;
    bool awaits_repeat_ = false, is_behind_ = false;
};

}  // namespace mqb::sqlx
