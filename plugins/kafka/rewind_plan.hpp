// The offsets from which partitions are read again because an output has lost commits.
#pragma once

#include "assignment.hpp"
#include "partition_log.hpp"

#include <mqb/sdk/positions_control.hpp>

namespace mqb::kafka {

// Only the owner of a partition can move its offset, so each rewind waits for the assignment, and stays until a commit has stored it.
// Threads: one. Errors: disconnected.
class rewind_plan {
public:
    rewind_plan(sdk::host_ref host, const config& options) : host_(host), config_(options) {}

    // Throws rejected if the partition no longer has the whole gap.
    void add(const client& consumer, const partition_log& log, const sdk::position_gap& gap);
    // Lowers the offsets in `assigned`. Throws bad_config if records have been deleted since add().
    void apply(const client& consumer, rd_kafka_topic_partition_list_t& assigned, assignment& partitions);
    void note_commit(const assignment& partitions);

private:
    struct rewind {
        std::int64_t offset = 0;
        std::chrono::milliseconds planned_at{};  // since 1970
    };

    [[nodiscard]] std::int64_t first_offset(const client& consumer, const partition_log& log) const;

    sdk::host_ref host_;
    const config& config_;
    std::map<std::string, rewind> rewinds_;  // by log
    std::set<std::string> topics_;           // whose cleanup policy has been checked
};

}  // namespace mqb::kafka
