// Finds out why a route's output takes no messages, from the links of its destinations and with the control `stall`.
#pragma once

#include "core/route/controls/position_exchange.hpp"

#include <deque>
#include <optional>

namespace mqb::core {

// Invariants:
//   - A destination has at most one control in flight, and gets none after it has answered `unsupported`.
//   - The links count those controls, so the inquiry is at rest when they are.
class output_inquiry {
public:
    struct report {
        std::optional<wait_reason> waits_for;
        std::string error;
        std::string message_id;  // of the first message in its pending sends that has no outcome
    };

    output_inquiry(const std::vector<position_exchange::destination>& destinations, const timers& clock);

    // Call it regularly while a message waits. Responses arrive later.
    void ask();
    // No message waits any more.
    void forget();

    // Each member comes from the first destination that has named it.
    [[nodiscard]] report merged() const;
    // A destination cannot connect, says so, or reports an outage that it does not explain.
    [[nodiscard]] bool is_unreachable() const;
    [[nodiscard]] bool has_outage() const;
    // The longest time for which a destination has been seen with the same unanswered send.
    [[nodiscard]] std::uint64_t silence_ns() const;

private:
    struct destination : control_call {
        void on_response(status result);

        reconnecting_publisher* link = nullptr;
        report last;
        std::optional<std::uint64_t> oldest_send;
        std::uint64_t oldest_since_ns = 0;
        bool is_pending = false;
        bool is_supported = true;
    };

    const timers& clock_;
    std::deque<destination> destinations_;
};

}  // namespace mqb::core
