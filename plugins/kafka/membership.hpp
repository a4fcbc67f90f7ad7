// Finds out whether an input has joined its group, and why it cannot. With group.protocol=consumer, librdkafka retries silently.
#pragma once

#include "client.hpp"

namespace mqb::kafka {

bool uses_consumer_protocol(const config& options);
// The topic or pattern as the group's protocol needs it to select the same topics as topic_selection.
std::string subscription_of(const config& options, const std::string& topic);

// Both block, and throw bad_config. They return if the brokers do not tell.
void require_group_protocol(const client& connection, const config& options);
void require_consumer_group(const client& connection, const std::string& group);

// Reports an input that has subscribed, and is no member of its group in time, as reconnecting. Threads: one.
class membership_watch {
public:
    explicit membership_watch(const config& options);

    // Returns true once the input is a member. Until then it is called at each turn. Throws bad_config if the group is of another kind.
    bool check(client& connection, bool is_assigned);

private:
    const config& config_;
    broker::clock::time_point report_at_;
    broker::pace asked_;
    bool has_reported_ = false;
};

}  // namespace mqb::kafka
