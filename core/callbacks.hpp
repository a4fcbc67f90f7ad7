// The two events by which a component continues its own work later, in the turn of its route: a timer and a posted callback.
#pragma once

#include "core/timers.hpp"

#include <chrono>
#include <functional>
#include <utility>

namespace mqb::core {

// A started timer ends once, through the mailbox, also if it is cancelled. It is pending until then, and must not be destroyed.
class callback_timer : private timer {
public:
    explicit callback_timer(timers& clock, std::function<void()> on_end = {}) : clock_(clock), on_end_(std::move(on_end)) {
        deliver = [](mail& delivered) noexcept { static_cast<callback_timer&>(delivered).end(); };
    }
    callback_timer(const callback_timer&) = delete;
    callback_timer& operator=(const callback_timer&) = delete;

    void start_at(std::uint64_t steady_ns) {
        is_pending_ = true;
        due_ns_ = steady_ns;
        clock_.wait_until(steady_ns, *this);
    }
    void start_after(std::uint64_t delay_ns) { start_at(later(clock_.now_steady(), delay_ns)); }
    void cancel() {
        if (is_pending_) clock_.cancel(*this);
    }
    [[nodiscard]] bool is_pending() const noexcept { return is_pending_; }
    // Of the last start.
    [[nodiscard]] std::uint64_t due_ns() const noexcept { return due_ns_; }
    using timer::was_cancelled;

private:
    void end() noexcept {
        is_pending_ = false;
        if (on_end_) on_end_();
    }

    timers& clock_;
    const std::function<void()> on_end_;
    std::uint64_t due_ns_ = 0;
    bool is_pending_ = false;
};

// For work that must not happen inside a start or a cancel. Any number of posts before the delivery lead to one call.
class posted_callback : private mail {
public:
    posted_callback(mailbox& box, std::function<void()> work) : box_(box), work_(std::move(work)) {
        deliver = [](mail& delivered) noexcept { static_cast<posted_callback&>(delivered).run(); };
    }
    posted_callback(const posted_callback&) = delete;
    posted_callback& operator=(const posted_callback&) = delete;
    ~posted_callback() {
        if (is_posted_) box_.withdraw(*this);
    }

    void post() noexcept {
        if (!std::exchange(is_posted_, true)) box_.put(*this);
    }
    [[nodiscard]] bool is_posted() const noexcept { return is_posted_; }

private:
    void run() noexcept {
        is_posted_ = false;
        work_();
    }

    mailbox& box_;
    const std::function<void()> work_;
    bool is_posted_ = false;
};

[[nodiscard]] constexpr std::uint64_t to_ns(std::chrono::nanoseconds time) noexcept { return static_cast<std::uint64_t>(time.count()); }

}  // namespace mqb::core
