// Decides what a route may send after a failure, so that a retry does not change the order of its messages. It does no I/O.
#pragma once

#include "core/call_pool.hpp"
#include "core/route/path/flight.hpp"

#include <algorithm>
#include <deque>

namespace mqb::core {

// The backoff after this many earlier failures in a row: 50 ms, doubled up to 5 s.
[[nodiscard]] constexpr std::uint64_t backoff_after(std::uint32_t failures) noexcept {
    return std::min<std::uint64_t>(std::uint64_t{50'000'000} << std::min<std::uint32_t>(failures, 7), 5'000'000'000);
}

// While the route runs: if it pipelines ordered sends and one fails, the output returns the later sends of the same lanes unsent. The
// route then *gathers*: it starts nothing until every send has returned and every backoff has ended. It then sends the failed flights
// again, oldest first and before any new one. Other routes never gather, and each flight retries by itself.
//
// During a stop nothing is retried, so a failed message returns to its source. If the source redelivers it, that opens a *gap*, which a
// later message would overtake.
//
// Invariants:
//   - `retries_` is in the order of receipt, and empty unless the route pipelines.
//   - The gap goes from harmless to forbidden to open, and never back. Once it is open, nothing is sent.
class retry_order {
public:
    explicit retry_order(bool pipelines) : pipelines_(pipelines) {}

    void note_send_started() noexcept { ++sending_; }
    void note_send_ended() noexcept { --sending_; }
    [[nodiscard]] std::uint32_t sending() const noexcept { return sending_; }

    // A send has left messages that the route will send again.
    void note_failure() noexcept {
        if (pipelines_ && state_ == state::flowing) state_ = state::gathering;
    }
    // A failed message has left its place and returned to the ledger. The sends behind it return unsent, and need no backoff.
    void note_set_aside() noexcept {
        if (pipelines_) state_ = state::gathering_unblocked;
    }
    [[nodiscard]] bool is_gathering() const noexcept { return state_ != state::flowing; }

    void forbid_gaps() noexcept {
        if (gap_ == gap::harmless) gap_ = gap::forbidden;
    }
    // A message will not be sent in this run.
    void note_returned() noexcept {
        if (gap_ == gap::forbidden) gap_ = gap::open;
    }
    [[nodiscard]] bool has_gap() const noexcept { return gap_ == gap::open; }

    // Ends the gathering if it is complete.
    [[nodiscard]] bool may_send() {
        if (is_gathering() && sending_ == 0 && std::ranges::none_of(retries_, is_backing_off)) state_ = state::flowing;
        return !is_gathering() && !has_gap();
    }

    // Registers a flight that will be sent again, and returns its backoff. `all` are the route's flights.
    [[nodiscard]] std::uint64_t schedule(flight& failed, const call_pool<flight>& all) {
        if (pipelines_) retries_.insert(std::ranges::upper_bound(retries_, failed.sequence, {}, &flight::sequence), &failed);
        if (!needs_backoff(failed, all)) return failed.send.delay_ns;
        return std::max(failed.send.delay_ns, backoff_after(failed.tries++));
    }
    [[nodiscard]] bool has_retries() const noexcept { return !retries_.empty(); }
    [[nodiscard]] flight& take_oldest() {
        flight& oldest = *retries_.front();
        retries_.pop_front();
        return oldest;
    }
    // Removes the oldest flight whose backoff has ended. Null if there is none.
    [[nodiscard]] flight* take_due() {
        const auto found = std::ranges::find_if_not(retries_, is_backing_off);
        if (found == retries_.end()) return nullptr;
        flight* const due = *found;
        retries_.erase(found);
        return due;
    }

private:
    enum class state : std::uint8_t { flowing, gathering, gathering_unblocked };
    enum class gap : std::uint8_t { harmless, forbidden, open };

    static bool is_backing_off(const flight* failed) noexcept { return failed->timer.pending; }

    // A flight that returned only because of an earlier one waits for that one anyway.
    [[nodiscard]] bool needs_backoff(const flight& failed, const call_pool<flight>& all) const {
        const bool is_untried = std::ranges::all_of(failed.tried, [](std::uint32_t tries) { return tries == 0; });
        if ((state_ == state::gathering_unblocked || !failed.departed.empty()) && is_untried) return false;
        const auto is_ahead = [&](const flight& other) {
            return other.sequence < failed.sequence && (other.at == flight::stage::sending || other.at == flight::stage::pausing);
        };
        return !pipelines_ || !failed.came_back_unsent() || !all.any(is_ahead);
    }

    const bool pipelines_;
    state state_ = state::flowing;
    gap gap_ = gap::harmless;
    std::uint32_t sending_ = 0;  // sends in flight
    std::deque<flight*> retries_;
};

}  // namespace mqb::core
