// Applies the option `start` once, by committing its offsets before the mirror first joins its group. Any partition without an offset
// is therefore a later one, for every host of the group and after a restart, and is copied from its beginning.
#pragma once

#include "../gap_tracker.hpp"
#include "mirrormaker.hpp"

namespace mqb::kafka::mirror {

// Each call blocks, and throws if the cluster does not respond.
class first_start {
public:
    // `partitions` has the count for each topic.
    first_start(sdk::host_ref host, const client& consumer, const config& source, const std::map<std::string, int>& partitions);

    // False if there are no partitions, or if the group has an offset for one of them.
    [[nodiscard]] bool is_due() const;
    // Leaves out the partitions in `takeover`.
    void commit(const start_offsets& takeover, gap_tracker& gaps);

private:
    // Sets the entry's offset, and returns how many offsets that skips.
    std::int64_t resolve(rd_kafka_topic_partition_t& entry) const;
    [[nodiscard]] rd_kafka_resp_err_t send(const rd_kafka_topic_partition_list_t& offsets) const;

    const sdk::host_ref host_;
    const client& consumer_;
    const config& source_;
    partition_list partitions_;
};

}  // namespace mqb::kafka::mirror
