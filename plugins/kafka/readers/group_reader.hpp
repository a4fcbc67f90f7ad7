// Reads as a member of a consumer group: it joins, follows the rebalances and leaves. Mirrors and transactions need this mode.
#pragma once

#include "../membership.hpp"
#include "../mirror/input.hpp"
#include "offset_committer.hpp"
#include "reader.hpp"

namespace mqb::kafka {

class group_reader final : public reader {
public:
    // The option `group` must be set.
    group_reader(const sdk::context& context, const reader_parts& parts);

    [[nodiscard]] transaction_cycle* transaction() noexcept override { return transaction_ ? &*transaction_ : nullptr; }
    [[nodiscard]] const mirror::input* mirror_input() const noexcept override { return mirror_ ? &*mirror_ : nullptr; }

    void open() override;
    void note_matches(bool has_no_topic) noexcept override { has_no_topic_ = has_no_topic; }
    void finish_opening(const broker::doorbell& bell) override;
    void leave() override;
    void close() noexcept override;
    void try_permissions(const std::vector<std::string>& topics) override;
    void serve() override;
    [[nodiscard]] broker::clock::time_point next_idle_turn(broker::clock::time_point latest) const noexcept override;
    void lanes_done(std::uint64_t token) override;
    [[nodiscard]] bool admits_records() const noexcept override;
    void require_same_topics() override { offsets_.require_same_topics(); }
    void distrust_offsets() noexcept override { offsets_.distrust(); }
    std::vector<sdk::commit_mark> exchange_marks(std::span<const sdk::commit_mark> changed) override;

private:
    void try_fetching(const std::string& topic);
    void serve_transaction();
    void finish_transaction();
    void join(const std::vector<std::string>& topics);
    void watch_membership();
    void follow_mirrored_topics();
    void rebalance(event change);
    void position(rd_kafka_topic_partition_list_t& assigned);
    void log_start(int resumed, int assigned);
    void apply(rd_kafka_event_t* change);
    void end_revocation();

    const sdk::host_ref host_;
    const config& config_;
    const std::vector<std::string>& topics_;
    input_thread& thread_;
    partition_feed& feed_;
    assignment& partitions_;  // of the feed
    gap_tracker& gaps_;       // likewise
    reply_producer& replies_;
    std::optional<transaction_cycle> transaction_;  // with exactly_once it commits the offsets
    offset_marks marks_{host_};
    std::optional<mirror::input> mirror_;
    offset_committer offsets_;
    std::optional<membership_watch> membership_;  // from the subscription until it is a member
    event revocation_;                            // waits for lanes_done
    std::int64_t token_ = 0;
    broker::pace revoked_;
    bool has_joined_ = false, was_assigned_ = false;
    bool has_no_topic_ = false;  // its patterns matched nothing when it connected
    bool has_logged_start_ = false;
};

}  // namespace mqb::kafka
