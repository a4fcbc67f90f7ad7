#include "core/route/route_shutdown.hpp"

#include <utility>

namespace mqb::core {

route_shutdown::route_shutdown(timers& clock, std::chrono::milliseconds timeout, std::function<void()> on_late,
                               std::function<bool()> keeps_waiting)
    : clock_(clock), timeout_ns_(to_ns(timeout)), on_late_(std::move(on_late)), keeps_waiting_(std::move(keeps_waiting)) {}

void route_shutdown::begin_emptying() noexcept {
    causes_ |= emptying;
    advance_to(phase::emptying);
}

void route_shutdown::fail() noexcept {
    causes_ |= failure;
    advance_to(phase::hurrying);
}

// The first part leaves a fifth of the timeout for the cancelled calls to return.
void route_shutdown::start_timer() {
    if (timer_.is_pending() || time_ == time::overdue) return;
    const std::uint64_t fifths = is_late() ? 1 : 4;
    timer_.start_after(timeout_ns_ / 5 * fifths);
}

void route_shutdown::extend() noexcept { extended_until_ns_ = later(clock_.now_steady(), timeout_ns_ / 5 * 4); }

void route_shutdown::cancel_timer() {
    extended_until_ns_ = 0;  // the timer may have expired already
    timer_.cancel();
}

void route_shutdown::on_timer() noexcept {
    if (timer_.was_cancelled) return;
    if (is_late()) {
        time_ = keeps_waiting_ && keeps_waiting_() ? time::overdue : time::too_late;
        return;
    }
    if (extended_until_ns_ > clock_.now_steady()) return timer_.start_at(extended_until_ns_);
    time_ = time::late;
    on_late_();
    start_timer();
}

}  // namespace mqb::core
