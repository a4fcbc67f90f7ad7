// Commits the offsets of a group_reader, and verifies that the group still has them.
#pragma once

#include "../commit_pace.hpp"
#include "../commit_window.hpp"
#include "../offset_marks.hpp"
#include "../transaction_cycle.hpp"
#include "reader.hpp"

#include <mqb/base/growing_window.hpp>

namespace mqb::kafka {

// With a transaction, which commits the offsets itself, it only verifies them. Threads: that of the input.
class offset_committer {
public:
    offset_committer(sdk::host_ref host, const reader_parts& parts, offset_marks& marks,
                     const std::optional<transaction_cycle>& transaction);

    void open() { commits_ = feed_.connection().new_queue(); }
    // Forgets the commit that waits for replies.
    void drop_next_commit() noexcept { next_commit_.reset(); }
    void close() noexcept;

    // Reads the responses to commits and replies, and starts a commit if one is due. It does not wait for them.
    void serve();
    // Waits for a bounded time, and warns if offsets stay uncommitted.
    void commit_now();
    // A commit that began at `started` has succeeded.
    void note_commit(broker::clock::time_point started);
    void note_throttle();
    [[nodiscard]] bool is_at_commit_limit() const noexcept {
        return feed_.settled_count() - commit_window_.committed_count() >= max_uncommitted_.size();
    }

    // Throws disconnected if the group has lost offsets.
    void require_same_topics();
    // The group's offsets have just been read.
    void trust() noexcept;
    void distrust() noexcept { offsets_trusted_until_ = {}; }
    // This connection's positions belong to a deleted or restored topic, and must not be committed.
    [[nodiscard]] bool are_lost() const noexcept { return has_lost_offsets_; }

private:
    [[nodiscard]] commit_pace::purpose commit_purpose() const;
    bool verify_group_offsets();
    void start_commit();
    void overlap_commit();
    void await_commits(int timeout_ms);
    void finish_commit(rd_kafka_event_t* answer);

    const sdk::host_ref host_;
    const config& config_;
    input_thread& thread_;
    partition_feed& feed_;
    assignment& partitions_;  // of the feed
    gap_tracker& gaps_;       // likewise
    reply_producer& replies_;
    offset_marks& marks_;
    const std::optional<transaction_cycle>& transaction_;
    queue commits_;
    broker::clock::time_point offsets_trusted_until_, commit_started_;
    bool has_lost_offsets_ = false;
    commit_pace commit_pace_{config_.commit_interval_ms ? std::chrono::milliseconds(*config_.commit_interval_ms)
                                                        : commit_pace::default_interval};
    bool has_reported_throttle_ = false;
    partition_list next_commit_;  // waits for the replies up to this one:
    std::uint64_t last_reply_of_commit_ = 0;
    std::uint64_t committing_count_ = 0;  // the settled records in the last commit that was prepared
    commit_window commit_window_;
    base::growing_window max_uncommitted_{config_.max_uncommitted, config_.uncommitted_ceiling.value_or(0)};
    broker::clock::duration commit_round_trip_ = broker::clock::duration::max();  // the shortest of this connection
    std::uint64_t timed_commits_ = 0;
};

}  // namespace mqb::kafka
