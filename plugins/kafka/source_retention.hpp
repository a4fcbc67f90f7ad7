// Lets an output create a topic with the retention of the topics that its route reads.
#pragma once

#include "admin.hpp"

namespace mqb::kafka {

// Makes an input's options known to the outputs of its route while it exists. Threads: any.
class route_input {
public:
    route_input(const sdk::context& context, config options);
    route_input(const route_input&) = delete;
    route_input& operator=(const route_input&) = delete;
    ~route_input();

    [[nodiscard]] static std::vector<config> all_of(std::string_view route);

private:
    const std::string route_;
    const config options_;
};

// Threads: one.
class source_retention {
public:
    source_retention(const sdk::context& context, const config& output, std::function<bool()> is_stopping);

    // The settings with which the new `topic` keeps records as long as any source topic does. Empty if the default of `target` suffices,
    // the route has no Kafka input, or its cluster does not tell. It connects to that cluster, and blocks.
    // Throws retry_later or invalid_layout.
    setting_values settings(const client& target, const std::string& topic);

private:
    struct source_topics {
        std::vector<topic_description> existing;
        std::vector<std::string> missing;  // without the new topic
    };

    std::vector<topic_description> await_sources(const std::string& new_topic) const;
    void look_up(config input, const std::string& new_topic, source_topics& topics) const;

    const sdk::host_ref host_;
    const config& config_;
    const std::string route_;
    const bool drains_;
    const std::function<bool()> is_stopping_;
    setting_values last_settings_;
    broker::clock::time_point valid_until_;
};

}  // namespace mqb::kafka
