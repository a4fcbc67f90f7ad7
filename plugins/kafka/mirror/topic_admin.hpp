// Reads and changes the topics of one cluster.
#pragma once

#include "../client.hpp"

#include <set>

namespace mqb::kafka::mirror {

using topic_settings = std::map<std::string, std::string>;

struct cluster_listing {
    std::map<std::string, int> partitions;  // by topic
    std::set<std::string> brokers;          // host:port
};
cluster_listing list_cluster(const client& connection, int timeout_ms);
std::string fetch_cluster_id(const client& connection, int timeout_ms);

// Each request blocks for at most connect_timeout_ms, and throws retry_later. Threads: any, but only one calls serve().
class topic_admin {
public:
    topic_admin(sdk::host_ref host, config endpoint);

    // Forwards the client's log. Throws if the client must be replaced.
    void serve();
    [[nodiscard]] std::string cluster_id() const { return fetch_cluster_id(client_, config_.connect_timeout_ms); }
    [[nodiscard]] cluster_listing list() const { return list_cluster(client_, config_.connect_timeout_ms); }
    // 0: the topic does not exist.
    [[nodiscard]] int partitions(const std::string& topic) const;
    // The topic's own settings, and those of its brokers that decide which records it keeps.
    [[nodiscard]] topic_settings settings_of(const std::string& topic) const;

    // False: another client was first.
    [[nodiscard]] bool create(const std::string& topic, int count, std::optional<int> replicas, const topic_settings& values) const;
    [[nodiscard]] bool extend(const std::string& topic, int count) const;
    // Applies the difference, and leaves other settings alone.
    void change(const std::string& topic, const topic_settings& before, const topic_settings& after) const;

private:
    [[nodiscard]] event await(const queue& responses, std::string_view action) const;

    config config_;
    broker::doorbell bell_;
    client client_;
};

}  // namespace mqb::kafka::mirror
