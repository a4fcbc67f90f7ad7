// Decides which topics a mirror's input reads, and where it starts.
#pragma once

#include "../client.hpp"
#include "../gap_tracker.hpp"
#include "link.hpp"
#include "mirrormaker.hpp"
#include "topic_filter.hpp"

namespace mqb::kafka::mirror {

// Threads: one.
class input {
public:
    input(const sdk::context& context, const config& source);

    // For a new client, which has no subscription.
    void open(const client& consumer);
    [[nodiscard]] const std::string& cluster_id() const noexcept { return cluster_id_; }
    // The topics to subscribe to. Empty: the subscription stays as it is.
    std::vector<std::string> changed_topics(const client& consumer);
    // Before joining the group: applies `start` to the partitions that existed at the first connection.
    void apply_start(const client& consumer, gap_tracker& gaps);
    // Empty without mirrormaker_alias.
    [[nodiscard]] start_offsets takeover_offsets() const;

private:
    const sdk::host_ref host_;
    const config& source_;
    const bool drains_;
    link link_;
    topic_filter filter_;
    std::optional<std::vector<std::string>> topics_;
    std::optional<std::map<std::string, int>> initial_partitions_;  // by topic; empty once `start` is applied
    std::string cluster_id_;
    broker::pace listed_;
};

}  // namespace mqb::kafka::mirror
