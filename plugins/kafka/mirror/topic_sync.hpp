// Gives the target cluster the source's topics, partitions and settings.
//
// A background thread covers topics without traffic, and the output calls prepare() for a record that cannot wait for it.
// Only changes of settings are copied to an existing topic. Otherwise, the mirror of the opposite direction would undo each change.
#pragma once

#include "support/background_task.hpp"
#include "topic_admin.hpp"
#include "topic_filter.hpp"

namespace mqb::kafka::mirror {

// Threads: one, besides its own.
class topic_sync {
public:
    // If the route `drains`, as `check --connect` does too, the first pass is part of the first prepare().
    topic_sync(sdk::host_ref host, const config& source, const config& target, bool drains);

    [[nodiscard]] bool is_one_cluster() const noexcept { return is_one_cluster_; }
    // Creates or extends the copy of a source topic, so that it has this partition.
    void prepare(const std::string& topic, std::int32_t partition);
    // Throws disconnected if the background thread needs new clients.
    void require_running();

private:
    void run();
    void refresh(bool compares_settings);
    void warn_on_failure(const std::string& topic, const std::function<void()>& step);
    [[nodiscard]] std::string checked_target(const std::string& topic) const;
    void copy_partitions(const std::string& topic, int wanted, int present);
    [[nodiscard]] topic_settings copied_settings(const topic_admin& cluster, const std::string& topic) const;
    void follow_settings(const std::string& topic);
    void report_differences(const std::string& target, const topic_settings& wanted) const;

    const sdk::host_ref host_;
    const settings options_;
    const bool changes_topics_;
    const topic_filter filter_;
    const name_patterns excluded_settings_;
    topic_admin source_, target_;
    bool is_one_cluster_ = false;
    std::map<std::string, std::string> warnings_;  // the last one of each topic

    std::mutex mutex_;                                      // of the next two
    std::map<std::string, topic_settings> known_settings_;  // by source topic
    std::string failure_;
    support::background_task task_;
};

}  // namespace mqb::kafka::mirror
