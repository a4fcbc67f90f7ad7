// admin: what is asked of the cluster about topics while connecting. Each call blocks, for at most its timeout.
#pragma once

#include "client.hpp"

#include <set>

namespace mqb::kafka {

using setting_values = std::map<std::string, std::string>;
// Empty if it is missing.
std::string_view setting_of(const setting_values& settings, const std::string& name);

struct topic_description {
    setting_values settings;           // empty: the cluster does not tell
    std::set<std::string> overridden;  // those that are set on the topic itself
    bool is_denied = false;            // the user lacks DescribeConfigs
};
// One for each topic, in any order.
std::vector<topic_description> describe_topics(const client& of, const std::vector<std::string>& topics, int timeout_ms);
topic_description describe_topic(const client& of, const std::string& topic, int timeout_ms);
// Those of one broker. Empty if the cluster does not tell, as without DescribeConfigs on it.
setting_values broker_settings(const client& of, int timeout_ms);

// 0: there is no such topic. Throws: bad_config where it may not be seen, else retry_later.
int count_partitions(const client& of, const std::string& topic, int timeout_ms);
// The same of one that has to be there, and is created if `with` says so.
struct required_topic {
    int partitions = 0;
    bool was_created = false;
};
// -1 leaves a number to the broker.
struct topic_layout {
    int partitions = 1;
    int replicas = -1;
    setting_values settings = {};
};
// The brokers refuse the layout, whatever the topic's name.
struct invalid_layout : sdk::failure {
    using sdk::failure::failure;
};
required_topic require_topic(const client& of, const std::string& topic, const config& with, const topic_layout& layout);
// Empty if the cluster does not tell.
std::string cleanup_policy(const client& of, const std::string& topic, int timeout_ms);
// False also if the cluster does not tell.
bool is_compacted(const client& of, const std::string& topic, int timeout_ms);
// Why a partition of the topic accepts no record, or empty. `needs_replicas` is for acks=all. Throws if the cluster does not respond.
std::string write_obstacle(const client& of, const std::string& topic, bool needs_replicas, int timeout_ms);

// A copy of the list with the group's offsets, which are negative where it has none.
partition_list committed_offsets(const client& of, const rd_kafka_topic_partition_list_t& partitions, int timeout_ms);
// Sets the offset of one partition in an assignment.
void set_start(const client& of, rd_kafka_topic_partition_t& partition, const broker::start_position& start, int timeout_ms);

}  // namespace mqb::kafka
