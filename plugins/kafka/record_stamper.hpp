// Stamps an input's records for exactly-once delivery to another system.
#pragma once

#include "assignment.hpp"

#include <mqb/sdk/stamp.hpp>

namespace mqb::kafka {

// Each partition is a log, and the topic id is its incarnation. A position is a record's leader epoch and offset, so the records that
// replace others after an unclean leader election have new positions.
// Threads: one. Errors: disconnected if a topic was recreated.
class record_stamper {
public:
    static constexpr bool is_supported = RD_KAFKA_VERSION >= 0x02030000;  // for topic ids

    explicit record_stamper(const config& options) : config_(options) {}

    // Call it before the partitions are fetched.
    void assign(const client& consumer, const rd_kafka_topic_partition_list_t& partitions);
    std::string incarnation_of(const client& consumer, const std::string& topic_name);
    void close() noexcept { topics_.clear(); }
    // Returns the record's position.
    sdk::log_position stamp(const client& consumer, const rd_kafka_message_t& record, const partition& source, sdk::added_message message);

private:
    struct topic {
        std::string id;
        broker::clock::time_point verified_at;
    };
    struct log {
        std::string name;
        std::uint16_t flags = 0;
        std::string incarnation{};
        std::uint64_t lane = 0;
        sdk::log_position previous{};  // in that lane
    };

    const std::string& verify_topic(const client& consumer, const std::string& name, broker::clock::duration max_age);
    void select(const client& consumer, const partition& source);

    const config& config_;
    std::map<std::string, topic> topics_;  // of this connection
    std::map<std::pair<std::string, std::int32_t>, log> logs_;
    log* current_ = nullptr;
    sdk::stamp_writer writer_;
};

}  // namespace mqb::kafka
