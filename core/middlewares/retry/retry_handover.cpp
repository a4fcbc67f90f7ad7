#include "core/middlewares/retry/retry_handover.hpp"

#include "core/callbacks.hpp"
#include "core/route.hpp"

#include <algorithm>

namespace mqb::core {

void retry_handover::note_results(const list<outcome>& outcomes) {
    ++sends_without_success_;
    for (std::uint32_t index = 0; index < outcomes.count && sends_without_success_ != 0; ++index)
        if (outcomes[index].delivered()) sends_without_success_ = 0;
    has_succeeded_ = has_succeeded_ || sends_without_success_ == 0;
}

// Neither a missing response nor throttling names a message, so they count as an outage once nothing succeeds any more.
bool retry_handover::may_leave(const message& subject, const outcome& failure, status answer) const {
    constexpr std::uint64_t max_sends_without_success = 8;
    const bool has_recent_success = sends_without_success_ <= max_sends_without_success;
    // A send also fails as a whole if the output blames some of its messages, and is not sure of the others.
    if (answer == status::retry && failure.sent() == send_result::again && has_succeeded_ && has_recent_success) answer = status::ok;
    const wait_reason cause = cause_of(failure, answer);
    if (answer != status::ok || cause == wait_reason::output) return false;
    const bool is_to_blame = cause == wait_reason::message || has_recent_success;
    return is_to_blame && notes_.is_being_sent(subject.id);
}

bool retry_handover::is_worth_leaving(std::uint64_t backoff_ns) const noexcept {
    return serves_step_ || backoff_ns > to_ns(longest_short_backoff);
}

void retry_handover::leave(const message& subject, attempt_record record, bool waits) {
    const std::uint64_t now = clock_.now_steady();
    const std::uint64_t wall = clock_.now_wall();
    notes_.put(subject.id, {.place = path_,
                            .fields = {std::move(record.error)},
                            .attempts = record.tries,
                            .first_at = wall - std::min(wall, now - record.first_at),
                            .due_at = waits ? later(wall, std::max(record.due, now) - now) : 0,
                            .may_have_arrived = record.may_have_arrived,
                            .asks_to_wait = waits});
}

std::optional<attempt_record> retry_handover::recall(const message& subject) {
    std::optional<resume_note> note = notes_.take(subject.id, path_);
    if (!note || note->attempts == 0) return std::nullopt;
    const std::uint64_t now = clock_.now_steady();
    const std::uint64_t wall = clock_.now_wall();
    return attempt_record{.tries = static_cast<std::uint32_t>(std::min<std::uint64_t>(note->attempts, UINT32_MAX - 1)),
                          .first_at = now - (wall - std::min(wall, note->first_at)),
                          .due = note->due_at > wall ? later(now, note->due_at - wall) : 0,
                          .may_have_arrived = note->may_have_arrived,
                          .error = note->fields.empty() ? std::string{} : std::move(note->fields.front())};
}

}  // namespace mqb::core
