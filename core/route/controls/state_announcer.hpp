// Sends the control route.state, so that an input can turn senders away while its route cannot deliver.
#pragma once

#include "core/reconnect/reconnecting_consumer.hpp"

#include <optional>

namespace mqb::core {

// At most one control is in flight, and the input always ends up with the latest state. Used by one route.
class state_announcer {
public:
    enum class state : std::uint8_t { accepting, paused, paused_by_failure, disconnected };

    explicit state_announcer(reconnecting_consumer& input) : input_(input) {
        announcement_.id = "route.state";
        announcement_.done = [](call& completed, status) noexcept { static_cast<announcement&>(completed).is_pending = false; };
    }

    // Call it after every event of the route.
    void update(state current) {
        if (!input_.is_connected()) {
            announced_.reset();
            return;
        }
        if (announcement_.is_pending || announced_ == current) return;
        announced_ = current;
        announcement_.request = request_for(current);
        announcement_.is_pending = input_.control(announcement_) == status::pending;
    }

private:
    struct announcement : control_call {
        bool is_pending = false;
    };

    // The reasons may reach any sender, so they name no server.
    static const char* request_for(state current) {
        switch (current) {
            case state::paused: return R"({"accepting":false,"finishing":true,"reason":"the route is paused"})";
            case state::paused_by_failure: return R"({"accepting":false,"reason":"the route is paused"})";
            case state::disconnected: return R"({"accepting":false,"reason":"the route's output is disconnected"})";
            case state::accepting: break;
        }
        return R"({"accepting":true})";
    }

    reconnecting_consumer& input_;
    announcement announcement_;
    std::optional<state> announced_ = state::accepting;  // none: a reconnect may have made the input forget it
};

}  // namespace mqb::core
