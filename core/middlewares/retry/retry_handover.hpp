// Lets one `retry` step hand a message over to its route for a backoff, and recognize it when it comes back.
#pragma once

#include "core/call.hpp"
#include "core/timers.hpp"
#include "core/waiting/resume_notes.hpp"

namespace mqb::core {

// What a step knows of one message. Times are by the steady clock; `first_at` wraps around if it precedes that clock's start.
struct attempt_record {
    std::uint32_t tries = 0;
    std::uint64_t first_at = 0;
    std::uint64_t due = 0;
    bool may_have_arrived = false;
    std::string error = {};
};

class retry_handover {
public:
    // `serves_step`: a pending send would hold up a whole batch of another step, so short backoffs are handed over too.
    retry_handover(resume_notes& notes, std::string path, const timers& clock, bool serves_step)
        : notes_(notes), path_(std::move(path)), clock_(clock), serves_step_(serves_step) {}

    [[nodiscard]] bool expects_messages() const noexcept { return !notes_.is_empty(); }
    // Whether a step below this one has handed the message over.
    [[nodiscard]] bool is_handed_over(const message& subject) const { return notes_.is_asked_to_wait(subject.id, path_); }
    // Of each inner send with messages.
    void note_results(const list<outcome>& outcomes);
    // Whether this failure lets the message leave its send: it is to blame, and the route can bring it back.
    [[nodiscard]] bool may_leave(const message& subject, const outcome& failure, status answer) const;
    [[nodiscard]] bool is_worth_leaving(std::uint64_t backoff_ns) const noexcept;

    // For a message that this step returns undelivered. Unless it `waits`, the route sends it again as after any failure.
    void leave(const message& subject, attempt_record record, bool waits);
    [[nodiscard]] std::optional<attempt_record> recall(const message& subject);

private:
    resume_notes& notes_;
    const std::string path_;
    const timers& clock_;
    const bool serves_step_;
    bool has_succeeded_ = false;
    std::uint64_t sends_without_success_ = 0;
};

}  // namespace mqb::core
