// A route observer that does nothing, as the base of one that needs a single call.
#pragma once

#include "core/route_observer.hpp"

namespace mqb::host {

class passive_observer : public core::route_observer {
public:
    bool is_fenced() noexcept override { return false; }
    bool drains_at_stop() const noexcept override { return true; }
    void on_received(const core::message_list&) noexcept override {}
    void on_sent(std::uint64_t) noexcept override {}
    void on_settled(std::uint64_t, std::uint64_t) noexcept override {}
    void on_retry(std::uint64_t) noexcept override {}
    void on_reconnect() noexcept override {}
};

}  // namespace mqb::host
