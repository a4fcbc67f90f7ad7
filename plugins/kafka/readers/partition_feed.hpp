// An input's connection, the partitions that it reads, and their fetched records. A reader decides which partitions those are.
#pragma once

#include "../assignment.hpp"
#include "../gap_tracker.hpp"
#include "../record_stamper.hpp"
#include "../replaced_topics.hpp"
#include "../rewind_plan.hpp"

#include <deque>
#include <functional>

namespace mqb::kafka {

// A list of the topic's partition 0.
partition_list first_partition_of(const std::string& topic);

// Records wait in a queue of their own, so that the group is served while the route stalls (C015).
// It outlives connections. Threads: that of the input. Errors: as for sdk::broker::consumer.
class partition_feed {
public:
    // `names_source`: the messages get their source as metadata.
    partition_feed(const sdk::context& context, const config& options, bool names_source);

    void open(const broker::doorbell& bell, const std::function<bool()>& is_stopping);
    // From a successful open() until close_queue().
    [[nodiscard]] bool is_open() const noexcept { return records_ != nullptr; }
    // The partitions must have been cleared.
    void close_queue() noexcept;
    // All that was created with the client must have been freed.
    void close() noexcept;

    [[nodiscard]] client& connection() noexcept { return *client_; }
    [[nodiscard]] assignment& partitions() noexcept { return partitions_; }
    [[nodiscard]] rd_kafka_queue_t* record_queue() const noexcept { return records_.get(); }
    [[nodiscard]] gap_tracker& gaps() noexcept { return gaps_; }
    [[nodiscard]] rewind_plan& rewinds() noexcept { return rewinds_; }
    // Null: the input has none.
    [[nodiscard]] record_stamper* stamper() noexcept { return stamper_ ? &*stamper_ : nullptr; }
    [[nodiscard]] replaced_topics* replacements() noexcept { return replaced_ ? &*replaced_ : nullptr; }

    void add(const rd_kafka_topic_partition_list_t& assigned) { partitions_.add(*client_, assigned, records_.get()); }
    // After add(): sets the offsets at which new partitions start. `position` chooses them, and a planned rewind can then lower them.
    void prepare(rd_kafka_topic_partition_list_t& assigned, const std::function<void()>& position);
    // Sets the offset by the option `start`. `was_assigned`: this connection has had an assignment before.
    void apply_start(rd_kafka_topic_partition_t& entry, bool was_assigned);
    // Fetches at the end of one partition, between `start` and `stop`. Throws bad_config if the user may not read it.
    void try_fetching(rd_kafka_topic_partition_list_t& first, const std::function<void()>& start, const std::function<void()>& stop);
    // Removes the revoked partitions, and their records.
    void remove_revoked();
    // None: there has been no assignment yet, or a rebalance is under way.
    [[nodiscard]] const std::optional<broker::clock::time_point>& assigned_at() const noexcept { return assigned_at_; }
    void note_assigned() noexcept { assigned_at_ = broker::clock::now(); }
    void note_rebalance() noexcept { assigned_at_.reset(); }

    // Makes the client fetch the partitions again whose records were given back.
    void seek_rewound();
    // Whether there is a next_record(). It does not wait.
    [[nodiscard]] bool poll_record() { return !fetched_.empty() || fetch(); }
    [[nodiscard]] const rd_kafka_message_t& next_record() const noexcept { return *fetched_.front(); }
    void pop_record() noexcept { fetched_.pop_front(); }
    [[nodiscard]] bool has_waiting_records() const noexcept { return !fetched_.empty() || rd_kafka_queue_length(records_.get()) != 0; }
    void drop_records() noexcept { fetched_.clear(); }
    // Before and after the records of a batch are taken: the client fetches again when a quarter of the queue has been read.
    void note_queue_length() noexcept { queued_ = std::max(queued_, rd_kafka_queue_length(records_.get())); }
    void refill_queue();

    // False: the lane has ended.
    bool settle(std::uint64_t lane, std::int64_t offset, const sdk::log_position& position) noexcept {
        partition* const source = partitions_.of_lane(lane);
        if (source == nullptr) return false;
        source->settled = offset + 1;
        source->floor = position;
        ++settled_count_;
        return true;
    }
    // The records that were settled on this connection.
    [[nodiscard]] std::uint64_t settled_count() const noexcept { return settled_count_; }
    // The lane's partition is read again from its first unsettled record.
    void give_back(std::uint64_t lane);

    void note_activity();
    void detect_quiet();
    // Every partition has been at its end for a while.
    [[nodiscard]] bool is_quiet() const noexcept { return is_quiet_; }

private:
    // The end of a partition is told by a fetch that finds nothing: each drain waits for one.
    static constexpr int short_fetch_wait_ms = 50;
    static constexpr int long_fetch_wait_ms = 500;

    bool fetch();
    void drop_fetched(const partition* of);

    const sdk::host_ref host_;
    const config& config_;
    const std::uint64_t byte_budget_;
    std::optional<client> client_;
    queue records_;
    std::deque<broker::owned<rd_kafka_message_t, rd_kafka_message_destroy>> fetched_;  // out of records_, and not given
    assignment partitions_;
    std::optional<record_stamper> stamper_;
    std::optional<replaced_topics> replaced_;
    gap_tracker gaps_;
    rewind_plan rewinds_{host_, config_};
    std::optional<broker::clock::time_point> assigned_at_;
    std::size_t queued_ = 0;  // the most records that waited since the fetchers were woken
    std::uint64_t settled_count_ = 0;
    broker::clock::time_point active_at_;
    bool is_quiet_ = false;
};

}  // namespace mqb::kafka
