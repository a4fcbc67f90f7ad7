#include "core/route/route_shutdown.hpp"

#include <utility>

namespace mqb::core {

route_shutdown::route_shutdown(timers& clock, std::chrono::milliseconds timeout, std::function<void()> on_late)
    : clock_(clock), timeout_ns_(static_cast<std::uint64_t>(std::chrono::nanoseconds{timeout}.count())), on_late_(std::move(on_late)) {
    timer_.owner = this;
    timer_.deliver = [](mail& delivered) noexcept { static_cast<deadline&>(delivered).owner->on_timer(); };
}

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
    if (timer_.pending) return;
    timer_.pending = true;
    const std::uint64_t fifths = is_late() ? 1 : 4;
    clock_.wait_until(later(clock_.now_steady(), timeout_ns_ / 5 * fifths), timer_);
}

void route_shutdown::cancel_timer() {
    if (timer_.pending) clock_.cancel(timer_);
}

void route_shutdown::on_timer() noexcept {
    timer_.pending = false;
    if (timer_.was_cancelled) return;
    if (is_late()) {
        time_ = time::too_late;
        return;
    }
    time_ = time::late;
    on_late_();
    start_timer();
}

}  // namespace mqb::core
