// Gives the input and the output of a mirror each other's configuration.
#pragma once

#include "../config.hpp"

#include <atomic>

namespace mqb::kafka::mirror {

// Registers an endpoint under its route's name while it exists. Threads: any.
class link {
public:
    // Throws bad_config for a route that cannot be a mirror.
    link(const sdk::context& context, config endpoint);
    link(const link&) = delete;
    link& operator=(const link&) = delete;
    ~link();

    // The endpoint on the other side, with its current secrets. Throws unless there is exactly one such cluster.
    [[nodiscard]] config partner() const;
    // The route replays dead letters, so it has no kafka input.
    [[nodiscard]] bool is_replay() const noexcept { return is_replay_; }
    // An input subscribes only in a running route, and not for `check --connect`.
    void note_subscription();
    [[nodiscard]] bool has_route_subscribed() const noexcept { return has_subscribed_; }

private:
    std::string route_;
    bool is_input_, is_replay_;
    config endpoint_;
    std::atomic<bool> has_subscribed_ = false;
};

}  // namespace mqb::kafka::mirror
