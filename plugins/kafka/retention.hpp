// When a topic deletes records, and which timestamps would make it delete them too early.
#pragma once

#include "admin.hpp"

namespace mqb::kafka {

// The age at which a topic deletes a record. None: never.
using age_limit = std::optional<std::chrono::milliseconds>;

inline constexpr std::chrono::milliseconds default_retention = std::chrono::days(7);

// Kafka's default stands in if retention.ms is missing.
age_limit age_limit_of(const setting_values& settings);

// For a route that requires at least once. It reports nothing if the cluster does not tell.
void report_retention(sdk::host_ref host, const std::string& topic, const setting_values& settings);

// Kafka counts a record's age from its timestamp, so it deletes the copy of an old record soon after confirming it. Threads: one.
class expiry_guard {
public:
    explicit expiry_guard(const config& settings) noexcept : config_(settings) {}

    // Saves the lookup. Settings without retention.ms change nothing.
    void note(const std::string& topic, const setting_values& settings);
    // Whether this timestamp leaves readers too little of the topic's retention. For an old record, it may ask the cluster and block.
    bool is_too_old(const client& cluster, const rd_kafka_topic_t* topic, std::int64_t time_ms, bool is_replay);

private:
    struct known_topic {
        age_limit limit;
        broker::clock::time_point valid_until;
    };

    const known_topic& look_up(const client& cluster, std::string_view topic);

    const config& config_;
    std::map<std::string, known_topic, std::less<>> topics_;
};

}  // namespace mqb::kafka
