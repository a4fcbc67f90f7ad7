// group_admin: the requests that offset translation makes to one cluster.
#pragma once

#include "../client.hpp"

#include <atomic>
#include <map>
#include <set>

namespace mqb::kafka::mirror {

using partition_id = std::pair<std::string, std::int32_t>;

struct group_offset {
    std::int64_t offset = 0;
    std::string metadata;
};
using group_offsets = std::map<partition_id, group_offset>;

struct topic_extent {
    std::string id;                          // changes when the topic is recreated, if the broker and librdkafka have topic ids
    std::vector<std::int64_t> starts, ends;  // by partition
    std::string full_id = {};                // as from fetch_topic_id(); empty if librdkafka has none
};
using topic_extents = std::map<std::string, topic_extent>;

// Each call blocks for a few seconds at most, and throws retry_later if the cluster does not respond or bad_config if it refuses.
class group_admin {
public:
    // No request outlasts `deadline`, which another thread may move. The client never joins `group`.
    group_admin(sdk::host_ref host, config settings, const std::string& group, const std::atomic<broker::clock::time_point>& deadline);

    // Known after any request has succeeded.
    [[nodiscard]] std::string cluster_id() const { return client_.cluster_id(); }
    std::vector<std::string> list_groups();
    group_offsets offsets_of(const std::string& group);
    // False if the group has members. The broker checks that atomically with the commit.
    bool commit(const std::string& group, const group_offsets& offsets);
    // Omits the topics that do not exist.
    topic_extents describe(const std::set<std::string>& names);

private:
    [[nodiscard]] int timeout_ms() const;
    event await(const queue& responses);
    void check(rd_kafka_resp_err_t error) const;
    std::span<const rd_kafka_topic_partition_t> partitions_of(const rd_kafka_group_result_t* const* results, std::size_t count) const;
    topic_extents find_topics(const std::set<std::string>& names);
    void read_watermarks(topic_extents& topics, std::int64_t which);

    const config config_;
    const std::atomic<broker::clock::time_point>& deadline_;
    broker::doorbell bell_;
    client client_;
};

// Like describe(), but it retries for connect_timeout_ms.
topic_extents await_extents(sdk::host_ref host, const config& settings, const std::set<std::string>& topics);
// 0 if there is no such partition.
std::int64_t end_of_partition(const topic_extents& extents, const std::string& topic, std::int32_t partition);

}  // namespace mqb::kafka::mirror
