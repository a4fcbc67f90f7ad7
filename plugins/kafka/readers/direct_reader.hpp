// Reads without a group: it finds its partitions itself and saves no position, so that it needs no permission on a group.
#pragma once

#include "../topic_selection.hpp"
#include "reader.hpp"

namespace mqb::kafka {

class direct_reader final : public reader {
public:
    // The option `start` must be set.
    direct_reader(const sdk::context& context, const reader_parts& parts);

    void open() override { selection_.emplace(feed_.connection(), topics_); }
    void leave() override;
    void close() noexcept override;
    void try_permissions(const std::vector<std::string>& topics) override;
    void serve() override;
    [[nodiscard]] broker::clock::time_point next_idle_turn(broker::clock::time_point latest) const noexcept override {
        return std::min(latest, next_lookup_);
    }
    [[nodiscard]] bool tolerate_missing_topic() noexcept override;

private:
    void follow_partitions();
    void remove_deleted_partitions(const topic_selection::topic_sizes& found);
    void add_new_partitions(const topic_selection::topic_sizes& found);
    void position(rd_kafka_topic_partition_list_t& added);
    void start_fetching(const rd_kafka_topic_partition_list_t& list);
    void stop_fetching();

    const sdk::host_ref host_;
    const config& config_;
    const std::vector<std::string>& topics_;
    const input_thread& thread_;
    partition_feed& feed_;
    assignment& partitions_;  // of the feed
    reply_producer& replies_;
    std::optional<topic_selection> selection_;
    broker::clock::time_point next_lookup_;  // of that selection
    std::int64_t token_ = 0;                 // of the last lanes that ended
    bool was_assigned_ = false;              // on this connection
    bool has_logged_start_ = false;
};

}  // namespace mqb::kafka
