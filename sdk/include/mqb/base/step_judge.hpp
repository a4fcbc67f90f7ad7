// Decides whether a failure of a step that may be an outage, such as an I/O error, uses an attempt of its message.
#pragma once

#include <mqb/base/failure_history.hpp>

#include <optional>

namespace mqb::base {

// It gets the step's results in the order in which they arose, without the failures that name their message. Threads: one.
class step_judge {
public:
    using message_id = failure_history::message_id;

    void note_success(const message_id& message) {
        history_.note_success(++results_);
        history_.note_delivery(message);
    }

    // For a failure that is known to use no attempt. Returns the backoff before the message is tried again.
    [[nodiscard]] std::chrono::nanoseconds note_outage(const message_id& message) {
        history_.note_failure(message, 0, ++results_);
        return history_.backoff_of(message);
    }

    // Returns the backoff if the failure counts as an outage, and nothing if the message is to blame.
    [[nodiscard]] std::optional<std::chrono::nanoseconds> judge_failure(const message_id& message) {
        const std::chrono::nanoseconds backoff = note_outage(message);
        history_.isolate(message);
        if (!history_.is_at_fault(message)) return backoff;
        history_.note_verdict(message);
        return std::nullopt;
    }

    // The same, for a caller that refuses a blamed message. It needs a second verdict, which leaves time to notice random failures.
    [[nodiscard]] std::optional<std::chrono::nanoseconds> judge_refusal(const message_id& message) {
        const std::chrono::nanoseconds backoff = note_outage(message);
        history_.isolate(message);
        if (history_.is_at_fault(message) && history_.note_verdict(message)) return std::nullopt;
        return backoff;
    }

private:
    failure_history history_;
    std::uint64_t results_ = 0;
};

}  // namespace mqb::base
