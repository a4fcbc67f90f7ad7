#include "retention.hpp"

#include <mqb/sdk/broker/values.hpp>

#include <ctime>

namespace mqb::kafka {

namespace {

using std::chrono::milliseconds;

constexpr std::chrono::minutes lookup_interval{5};

bool only_compacts(const setting_values& settings) { return setting_of(settings, "cleanup.policy") == "compact"; }

}  // namespace

age_limit age_limit_of(const setting_values& settings) {
    const std::string_view retention = setting_of(settings, "retention.ms");
    if (only_compacts(settings) || retention.starts_with('-')) return std::nullopt;
    return milliseconds(broker::number_in<std::int64_t>(retention).value_or(default_retention.count()));
}

// Nearly every topic has an age limit, so only one below Kafka's default is worth a warning.
void report_retention(sdk::host_ref host, const std::string& topic, const setting_values& settings) {
    if (!settings.contains("retention.ms") || only_compacts(settings)) return;
    if (const auto bytes = broker::number_in<std::int64_t>(setting_of(settings, "retention.bytes")); bytes >= 0)
        host.warning("the topic \"", topic, "\" has retention.bytes=", *bytes,
                     ", beyond which a partition deletes its oldest records, read or not; -1 keeps them");
    if (const age_limit limit = age_limit_of(settings))
        host.log(*limit < default_retention ? MQB_LOG_WARNING : MQB_LOG_INFO, "the topic \"", topic, "\" has retention.ms=", limit->count(),
                 ", after which it deletes a record, read or not; -1 keeps it");
}

void expiry_guard::note(const std::string& topic, const setting_values& settings) {
    if (!settings.contains("retention.ms")) return;
    if (topics_.size() > config_.max_destinations) topics_.clear();
    const bool ignores_timestamps = setting_of(settings, "message.timestamp.type") == "LogAppendTime";
    topics_[topic] = {ignores_timestamps ? std::nullopt : age_limit_of(settings), broker::clock::now() + lookup_interval};
}

// If the cluster does not tell, the last answer holds, or else what the route file says about the topic.
const expiry_guard::known_topic& expiry_guard::look_up(const client& cluster, std::string_view topic) {
    const auto known = topics_.find(topic);
    if (known != topics_.end() && broker::clock::now() < known->second.valid_until) return known->second;
    const std::string name(topic);
    note(name, describe_topic(cluster, name, config_.connect_timeout_ms).settings);
    if (!topics_.contains(name) && topics_.size() > config_.max_destinations) topics_.clear();
    known_topic& result = topics_.try_emplace(name, known_topic{age_limit_of(config_.topic_settings), {}}).first->second;
    result.valid_until = broker::clock::now() + lookup_interval;
    return result;
}

// A copy of a whole topic has records of every age, and should change few of them. A replay is late through no fault of its readers.
bool expiry_guard::is_too_old(const client& cluster, const rd_kafka_topic_t* topic, std::int64_t time_ms, bool is_replay) {
    constexpr std::chrono::seconds live_traffic{5};
    const milliseconds age = std::chrono::seconds(std::time(nullptr)) - milliseconds(time_ms);  // the cheapest clock
    if (age < live_traffic) return false;
    const age_limit limit = look_up(cluster, rd_kafka_topic_name(topic)).limit;
    return limit && *limit - age < *limit / (is_replay ? 2 : 10);
}

}  // namespace mqb::kafka
