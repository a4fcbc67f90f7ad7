// How far a route has come in stopping, why it stops, and how much of its shutdown timeout is left.
#pragma once

#include "core/callbacks.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>

namespace mqb::core {

// A route passes through these phases in order, and may skip any of them:
//
//   running     Messages move.
//   emptying    A stop was requested, but the source lives in this process, so it is read to its end first.
//   finishing   Only what a middleware would lose is still read. Failed sends are retried.
//   hurrying    The same, but nothing is retried: a failed message returns to its source.
//   ended       Nothing of the route runs any more.
//
// Beside the phase, the timeout runs from `in_time` to `late`, when the calls in flight are cancelled, and on to `too_late`, when the
// route no longer waits for them. If `keeps_waiting` returns true at that point, the time is `overdue` instead, which has no end.
//
// Invariants:
//   - Neither the phase nor the time goes back, and no cause (emptying, failure, fence) is ever withdrawn.
//   - At most one timer is pending, and `on_late` is called at most once.
//   - A route that has failed is hurrying or has ended. A route that is fenced is at least finishing.
//
// Threads: only the route's coroutine.
class route_shutdown {
public:
    route_shutdown(timers& clock, std::chrono::milliseconds timeout, std::function<void()> on_late,
                   std::function<bool()> keeps_waiting = {});
    route_shutdown(const route_shutdown&) = delete;
    route_shutdown& operator=(const route_shutdown&) = delete;

    void begin_emptying() noexcept;
    void begin_finishing() noexcept { advance_to(phase::finishing); }
    void begin_hurrying() noexcept { advance_to(phase::hurrying); }
    void end() noexcept { advance_to(phase::ended); }
    void fail() noexcept;
    // Another host may have taken the route over. The route must be stopping.
    void note_fence() noexcept { causes_ |= fence; }

    // Starts the next part of the timeout, unless one is running.
    void start_timer();
    // Restarts the first part. It has no effect once that is over.
    void extend() noexcept;
    // Names the call that the route waits for, as in "output: free".
    void note_awaited(std::string call = any_call) { awaited_ = std::move(call); }
    [[nodiscard]] std::string timeout_cause() const { return awaited_ + " did not return within the shutdown timeout"; }
    // The timer stays pending until the mailbox has delivered its cancellation.
    void cancel_timer();
    [[nodiscard]] bool is_timer_pending() const noexcept { return timer_.is_pending(); }

    [[nodiscard]] bool is_stopping() const noexcept { return phase_ >= phase::finishing; }
    [[nodiscard]] bool is_hurrying() const noexcept { return phase_ >= phase::hurrying; }
    [[nodiscard]] bool has_ended() const noexcept { return phase_ == phase::ended; }
    [[nodiscard]] bool is_late() const noexcept { return time_ >= time::late; }
    [[nodiscard]] bool is_too_late() const noexcept { return time_ == time::too_late; }
    [[nodiscard]] bool empties_source() const noexcept { return (causes_ & emptying) != 0; }
    [[nodiscard]] bool has_failed() const noexcept { return (causes_ & failure) != 0; }
    [[nodiscard]] bool is_fenced() const noexcept { return (causes_ & fence) != 0; }
    // Messages that have been read but not sent stay unsettled, so the source redelivers them.
    [[nodiscard]] bool drops_unsent() const noexcept { return has_failed() || is_fenced() || is_late(); }

private:
    enum class phase : std::uint8_t { running, emptying, finishing, hurrying, ended };
    enum class time : std::uint8_t { in_time, late, overdue, too_late };
    static constexpr const char* any_call = "a plugin call";
    static constexpr unsigned emptying = 1;
    static constexpr unsigned failure = 2;
    static constexpr unsigned fence = 4;

    void advance_to(phase next) noexcept {
        if (next > phase_) phase_ = next;
    }
    void on_timer() noexcept;

    phase phase_ = phase::running;
    time time_ = time::in_time;
    unsigned causes_ = 0;
    timers& clock_;
    const std::uint64_t timeout_ns_;
    const std::function<void()> on_late_;
    const std::function<bool()> keeps_waiting_;
    std::uint64_t extended_until_ns_ = 0;
    std::string awaited_ = any_call;
    callback_timer timer_{clock_, [this] { on_timer(); }};
};

}  // namespace mqb::core
