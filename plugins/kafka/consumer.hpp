// consumer: a member of a consumer group. Records wait in a queue of their own, so that the group is served while the route stalls (C015).
#pragma once

#include "assignment.hpp"
#include "commit_pace.hpp"
#include "commit_window.hpp"
#include "gap_tracker.hpp"
#include "membership.hpp"
#include "mirror/input.hpp"
#include "offset_marks.hpp"
#include "record.hpp"
#include "record_sizes.hpp"
#include "record_stamper.hpp"
#include "replaced_topics.hpp"
#include "rewind_plan.hpp"
#include "source_retention.hpp"
#include "support/origin_log.hpp"
#include "topic_selection.hpp"
#include "transaction_cycle.hpp"

#include <mqb/base/growing_window.hpp>
#include <mqb/sdk/broker/log_consumer.hpp>
#include <mqb/sdk/promises.hpp>

#include <deque>

namespace mqb::kafka {

struct receipt {
    std::uint64_t lane;
    std::int64_t offset;
    sdk::log_position position;  // with stamps
};

class consumer final : public broker::log_consumer<receipt> {
public:
    consumer(const sdk::context& made, config with);
    ~consumer() override { stop(); }
    static sdk::promises promise(const config& with);
    void lanes_done(std::uint64_t token);
    void free_batch(void* raw);
    sdk::status control(sdk::control_call& call);

private:
    // The end of a partition is told by a fetch that finds nothing: each drain waits for one.
    static constexpr int short_fetch_wait_ms = 50;
    static constexpr int long_fetch_wait_ms = 500;

    void open() override;
    void close() noexcept override;
    void serve() override;
    broker::clock::time_point next_idle_turn() noexcept override;
    void try_permissions() override;
    pollfd watched() override { return {bell_->descriptor(), POLLIN, 0}; }
    void take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;
    bool record(const receipt& of, const sdk::settle_entry& entry) override;
    void reply(const receipt& of, sdk::message_view question, sdk::message_view answer) override;
    void give_back(const receipt& of) override;
    std::optional<std::uint64_t> lag() override;
    bool can_go_back() const noexcept override { return !transaction_ && !mirror_; }
    void go_back(std::span<const sdk::position_gap> gaps) override;
    std::vector<sdk::commit_mark> exchange_marks(std::span<const sdk::commit_mark> changed) override;

    bool must_commit_start(partition& of, std::int64_t first_offset);
    bool fetch();
    void note_activity();
    void detect_quiet();
    void drop_fetched(const partition* of);
    sdk::added_message add(const rd_kafka_message_t& from, partition& of, sdk::batch& to);
    void note_gap(const partition& of, std::int64_t next_offset);
    bool is_at_commit_limit() const noexcept {
        return config_.group && settled_count_ - commit_window_.committed_count() >= max_uncommitted_.size();
    }
    void note_error(const rd_kafka_message_t& error, partition& of);
    void require_topics();
    std::vector<std::string> topics_to_read();
    // ---- consumer_direct.cpp ----
    void follow_partitions();
    void remove_deleted_partitions(const topic_selection::topic_sizes& found);
    void add_new_partitions(const topic_selection::topic_sizes& found);
    void start_fetching(const rd_kafka_topic_partition_list_t& list);
    void stop_fetching();
    // ---- consumer_group.cpp ----
    void try_fetching(const std::string& topic);
    void prepare(rd_kafka_topic_partition_list_t& assigned);
    commit_pace::purpose commit_purpose() const;
    void note_throttle();
    void serve_transaction();
    void finish_transaction();
    void join(const std::vector<std::string>& topics);
    void watch_membership();
    void follow_mirrored_topics();
    void rebalance(event change);
    void position(rd_kafka_topic_partition_list_t& assigned);
    void log_start(int resumed, int assigned);
    void warn_of_late_start(const rd_kafka_topic_partition_t& entry);
    void apply(rd_kafka_event_t* change);
    void end_revocation();
    bool verify_group_offsets();
    void require_same_topics();
    void note_commit(broker::clock::time_point started);
    void start_commit();
    void overlap_commit();
    void await_commits(int timeout_ms);
    void finish_commit(rd_kafka_event_t* answer);
    void commit_now();
    bool await_replies(int timeout_ms);
    void leave();

    config config_;
    const std::vector<std::string> topics_;
    const bool drains_, names_source_;
    const std::uint64_t byte_budget_;
    const route_input registration_;
    bool reports_retention_;  // once
    std::optional<broker::doorbell> bell_;
    std::optional<client> client_, replies_;
    queue records_, commits_;
    std::deque<broker::owned<rd_kafka_message_t, rd_kafka_message_destroy>> fetched_;  // out of records_, and not given
    assignment partitions_;
    std::optional<topic_selection> selection_;      // without a group
    broker::clock::time_point next_lookup_;         // of that selection
    std::optional<transaction_cycle> transaction_;  // with exactly_once it commits the offsets
    std::optional<record_stamper> stamper_;
    std::optional<replaced_topics> replaced_;
    gap_tracker gaps_;
    offset_marks marks_{host()};
    rewind_plan rewinds_{host(), config_};
    std::optional<mirror::input> mirror_;
    broker::clock::time_point offsets_trusted_until_, commit_started_;
    bool has_lost_offsets_ = false;  // this connection's positions belong to a deleted or restored topic, and must not be committed
    bool has_logged_start_ = false;
    bool has_reply_error_ = false;
    bool has_seen_spring_headers_ = false;
    broker::arrival arrival_;
    support::origin_log origins_;
    broker::omissions left_out_{host()};
    record_writer writer_{host(), config_};
    std::size_t queued_ = 0;  // the most records that waited since the fetchers were woken

    std::optional<broker::clock::time_point> assigned_at_;  // none: a rebalance is under way
    event revocation_;                                      // waits for lanes_done
    std::int64_t token_ = 0;
    broker::pace revoked_;
    commit_pace commit_pace_{config_.commit_interval_ms ? std::chrono::milliseconds(*config_.commit_interval_ms)
                                                        : commit_pace::default_interval};
    bool has_reported_throttle_ = false;
    bool has_joined_ = false, was_assigned_ = false;
    bool has_no_topic_ = false;                   // its patterns matched nothing when it connected
    std::optional<membership_watch> membership_;  // from the subscription until it is a member
    std::set<std::uint64_t> replies_in_flight_;   // by their numbers
    unconfirmed_records reply_sizes_;
    std::uint64_t last_reply_ = 0;
    partition_list next_commit_;  // waits for the replies up to this one:
    std::uint64_t last_reply_of_commit_ = 0;
    // Records that were settled; of those, the ones in the last commit that was prepared.
    std::uint64_t settled_count_ = 0, committing_count_ = 0;
    commit_window commit_window_;
    base::growing_window max_uncommitted_{config_.max_uncommitted, config_.uncommitted_ceiling.value_or(0)};
    broker::clock::duration commit_round_trip_ = broker::clock::duration::max();  // the shortest of this connection
    std::uint64_t timed_commits_ = 0;
    broker::clock::time_point active_at_;
    bool is_quiet_ = false;  // every partition has been at its end for a while
};

}  // namespace mqb::kafka
