// Notices a partition that gives out offsets again, and has therefore lost records that it had confirmed.
#pragma once

#include "client.hpp"

#include <map>

namespace mqb::kafka {

// The reports of each partition must arrive in order. Threads: one.
class partition_ends {
public:
    // For a confirmed record. Returns the description of a loss, which is usually empty.
    std::string note(const rd_kafka_message_t& record) {
        if (record.offset < 0) return {};  // a broker may confirm a retried batch without its offset
        const std::string_view topic = rd_kafka_topic_name(record.rkt);
        const std::int64_t end = std::exchange(end_of(topic, static_cast<std::size_t>(record.partition)), record.offset + 1);
        if (record.offset >= end) return {};
        return sdk::join("the target has lost confirmed records, as after a restore, an unclean election or a deletion: topic \"", topic,
                         "\", partition ", record.partition, ", offsets ", record.offset, " to ", end - 1);
    }

private:
    std::int64_t& end_of(std::string_view topic, std::size_t partition) {
        constexpr std::size_t max_topics = 10'000;
        auto known = ends_.find(topic);
        if (known == ends_.end()) {
            if (ends_.size() >= max_topics) ends_.clear();
            known = ends_.try_emplace(std::string(topic)).first;
        }
        if (known->second.size() <= partition) known->second.resize(partition + 1);
        return known->second[partition];
    }

    std::map<std::string, std::vector<std::int64_t>, std::less<>> ends_;
};

}  // namespace mqb::kafka
