// copy_meter: counts what the source of a copy gives out, and ends it after so many messages.
#pragma once

#include "core/registry.hpp"
#include "core/route.hpp"

#include <atomic>
#include <cstdint>
#include <memory>

namespace mqb::host {

// Written by the route, read by any thread. Outlives the route.
struct copy_meter {
    std::uint64_t limit = 0;               // 0: none
    const copy_meter* limited = this;      // whose messages count against the limit
    bool waits_for_first_message = false;  // a drain does not end before it
    std::atomic<std::uint64_t> messages{0};
    std::atomic<std::uint64_t> payload_bytes{0};

    [[nodiscard]] bool has_reached_limit() const noexcept {
        return limit != 0 && limited->messages.load(std::memory_order_relaxed) >= limit;
    }
};

// Makes the consumers of `inner` with a meter on the one that is the input of its route; everything else is as `inner` makes it.
[[nodiscard]] std::shared_ptr<core::endpoint_factory> metered(std::shared_ptr<core::endpoint_factory> inner, copy_meter& meter);

// Adds a last step to the input, which counts the messages that have passed its other steps.
void add_counting_step(core::endpoint_definition& input, copy_meter& meter);

}  // namespace mqb::host
