// Keeps the marks of a route's outputs in the metadata of the group's offsets, so that they follow a partition to any host.
#pragma once

#include "assignment.hpp"

#include <mqb/sdk/carried_marks.hpp>

namespace mqb::kafka {

// A partition can arrive with marks that the outputs have not seen. Its records would move their floor over a gap, so the input waits:
//   checked -> found (at an assignment) -> reported (by an exchange) -> checked (at the next exchange)
// It does nothing before the first exchange. Threads: one. Errors: disconnected.
class offset_marks {
public:
    explicit offset_marks(sdk::host_ref host) : host_(host) {}

    [[nodiscard]] bool is_loaded() const noexcept { return is_loaded_; }
    [[nodiscard]] bool are_refused() const noexcept { return max_bytes_ == 0; }
    [[nodiscard]] bool awaits_check() const noexcept { return state_ != state::checked; }

    // Reads the marks of all partitions of the topics that are not patterns.
    void load(const client& consumer, const std::vector<std::string>& topics, int timeout_ms);
    void adopt(const rd_kafka_topic_partition_list_t& committed, assignment& partitions);
    // Adds `changed` to the next commit. A call without any begins an exchange, and returns the marks found since the last one.
    std::vector<sdk::commit_mark> exchange(std::span<const sdk::commit_mark> changed, assignment& partitions);
    // Later commits have no marks if the broker has refused their size.
    void note_commit(const rd_kafka_topic_partition_list_t& result, assignment& partitions);

private:
    enum class state { checked, found, reported };

    bool collect(const rd_kafka_topic_partition_t& offset);

    sdk::host_ref host_;
    state state_ = state::checked;
    bool is_loaded_ = false;
    std::size_t max_bytes_ = 4096;             // the default of offset.metadata.max.bytes
    std::map<std::string, std::string> seen_;  // the metadata by log
    std::vector<sdk::commit_mark> found_;
};

}  // namespace mqb::kafka
