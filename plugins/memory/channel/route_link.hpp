// Records which routes write and read which channels, so that a cycle of routes can stop.
#pragma once

#include "channel.hpp"

namespace mqb::memory {

// A stopping reader normally waits until its channel has no sender. In a cycle, each sender is waiting for a reader to end.
// Threads: any. The channel must outlive the link.
class route_link {
public:
    enum class role { sender, stopping_reader };

    route_link(std::string route, const channel& to, role as);
    route_link(const route_link&) = delete;
    route_link& operator=(const route_link&) = delete;
    ~route_link();

    // Of a stopping reader: its channel is fed only by a cycle of stopping routes, and none of their channels holds a message.
    bool is_in_idle_cycle() const;

private:
    std::vector<const channel*> upstream_channels() const;

    const std::string route_;
    const channel& channel_;
    const role role_;
};

}  // namespace mqb::memory
