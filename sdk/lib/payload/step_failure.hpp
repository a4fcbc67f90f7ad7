// What an exception of a step means for the message that the step was working on.
#pragma once

#include <mqb/sdk/context.hpp>
#include <mqb/sdk/message_id.hpp>

#include <cstdint>
#include <string>

namespace mqb::payload {

struct message_failure {
    std::string reason;
    bool is_permanent = false;  // otherwise it uses an attempt
};

// Call it in the handler of an exception. It rethrows those that do not concern the message: a lack of memory, every sdk::failure
// except `rejected`, and an I/O error (std::system_error), which becomes sdk::retry_later.
[[nodiscard]] message_failure current_message_failure();

// How a step on an input retries a message. With a NACK, the host retries it and counts the attempts, but later messages overtake it.
// If the route forbids that, the step keeps the message in front and counts them here.
class retry_policy {
public:
    explicit retry_policy(const sdk::context& context);

    // The step has `on_error: pass`, so nothing is retried.
    [[nodiscard]] bool passes_failures() const noexcept { return passes_failures_; }
    [[nodiscard]] bool retries_in_place() const noexcept { return keeps_order_ && !passes_failures_; }
    // Counts a failed attempt of the message in front. False if it was the last that `max_deliveries` allows.
    [[nodiscard]] bool allows_another_attempt(const mqb_message& message) noexcept;

private:
    bool keeps_order_;
    bool passes_failures_ = false;
    std::uint32_t max_deliveries_ = 0;  // 0: no limit
    sdk::message_id failing_{};
    std::uint32_t attempts_ = 0;  // of `failing_`
};

}  // namespace mqb::payload
