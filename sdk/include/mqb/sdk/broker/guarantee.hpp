// Reports the ways in which the broker that an endpoint meets delivers less than the configuration promised.
#pragma once

#include <mqb/base/log_labels.hpp>
#include <mqb/sdk/context.hpp>

#include <set>

namespace mqb::sdk::broker {

// Threads: one.
class guarantee {
public:
    explicit guarantee(const context& made) : host_(made.host()), is_required_(made.requires_at_least_once()) {}

    // Messages can be lost for this reason. Throws bad_config if the route requires at-least-once delivery; otherwise warns once.
    void weakened(const std::string& reason) {
        if (is_required_) throw bad_config("the route requires at_least_once, but ", reason);
        if (reported_.insert(reason).second) host_.warn(std::string{base::lossy_delivery_label} + ": " + reason);
    }

private:
    host_ref host_;
    bool is_required_;
    std::set<std::string> reported_;
};

// The source has discarded messages that the route had not read. `messages` is their number, where it is known.
inline void report_gap(host_ref host, std::string_view description, std::optional<std::int64_t> messages = {}) {
    host.count("source_gaps", 1);
    if (messages) host.count("messages_missed", *messages);
    host.warning(description);
}

}  // namespace mqb::sdk::broker
