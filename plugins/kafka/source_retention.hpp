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
    explicit source_retention(const sdk::context& context);

    // The settings with which a new topic keeps records as long as any source topic does. Empty if the route has no Kafka input, or its
    // cluster does not tell. It connects to that cluster, and blocks. Throws retry_later or invalid_layout.
    setting_values settings();

private:
    std::vector<topic_description> describe_sources(config input) const;

    const sdk::host_ref host_;
    const std::string route_;
    const bool drains_, holds_dead_letters_;
    setting_values last_settings_;
    broker::clock::time_point valid_until_;
};

}  // namespace mqb::kafka
