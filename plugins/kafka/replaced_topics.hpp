// Tells a topic from the first one of its name that this input has read, because both use the same offsets.
//
// The file `first-topic-ids/TOPIC` in the input's directory has the id of the first one. It is written once.
#pragma once

#include "assignment.hpp"

#include <filesystem>
#include <map>

namespace mqb::kafka {

// Threads: one. If the brokers do not give a topic's id, it warns and keeps what it knows.
class replaced_topics {
public:
    replaced_topics(const sdk::context& context, int timeout_ms);

    // Call it before the partitions are fetched.
    void assign(const client& consumer, const rd_kafka_topic_partition_list_t& partitions);
    // Call it when a partition's offsets go back.
    void refresh(const client& consumer, const std::string& topic);
    // Empty for the first topic of this name, and if the brokers have no ids. The reference stays valid and up to date.
    [[nodiscard]] const std::string& replacement_id(const std::string& topic) { return topics_[topic].replacement; }

private:
    struct topic_ids {
        std::string first;
        std::string replacement;
        bool has_failed = false;
    };

    std::string load_or_save_first(const std::string& topic, const std::string& current) const;

    sdk::host_ref host_;
    std::filesystem::path directory_;  // empty without a state directory
    int timeout_ms_;
    std::map<std::string, topic_ids> topics_;
};

}  // namespace mqb::kafka
