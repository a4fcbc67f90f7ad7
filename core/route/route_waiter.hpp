// The places at which a route's coroutine is suspended: to wait for events, to sleep, and to let other routes run.
#pragma once

#include "core/call.hpp"
#include "core/callbacks.hpp"

#include <boost/asio/awaitable.hpp>
#include <boost/asio/deferred.hpp>

#include <ctime>

namespace mqb::core {

// A call for which the route's coroutine itself waits.
template <class Call>
struct awaited_call : Call {
    awaited_call() {
        this->done = [](call& ended, status given) noexcept { static_cast<awaited_call&>(ended).result = given; };
    }
    [[nodiscard]] bool is_pending() const noexcept { return result == status::pending; }

    status result = status::pending;
};

// Invariant: `before_events` runs before the events of each wait, so that it can forbid what an overdue timer would start.
class route_waiter {
public:
    route_waiter(mailbox& box, timers& clock, boost::asio::any_io_executor executor, std::function<void()> before_events)
        : box_(box), executor_(std::move(executor)), before_events_(std::move(before_events)), sleep_(clock) {}

    // Waits until the mailbox has events, and delivers them.
    boost::asio::awaitable<void> next_events() {
        if (!box_.has_mail()) {
            co_await box_.async_wait(boost::asio::deferred);
            resumed_ns_ = coarse_now();
        } else if (must_yield()) {
            co_await yield();
        }
        if (before_events_) before_events_();
        box_.deliver_all();
    }

    // Delivers events until that time, or until `wake` is called or `ends_early` holds after one of them.
    template <class Condition>
    boost::asio::awaitable<void> sleep_until(std::uint64_t steady_ns, Condition ends_early) {
        sleep_.start_at(steady_ns);
        while (sleep_.is_pending()) {
            co_await next_events();
            if (ends_early()) wake();
        }
    }
    void wake() { sleep_.cancel(); }

    // A route that always has work must not starve the others of its thread.
    [[nodiscard]] bool must_yield() const noexcept { return coarse_now() - resumed_ns_ >= max_run_ns; }
    boost::asio::awaitable<void> yield() {
        auto posting = boost::asio::post(executor_, boost::asio::deferred);
        co_await std::move(posting);
        resumed_ns_ = coarse_now();
    }

private:
    static constexpr std::uint64_t max_run_ns = 4'000'000;

    // Precise to some milliseconds, and costs a few nanoseconds.
    static std::uint64_t coarse_now() noexcept {
        timespec now{};
        ::clock_gettime(CLOCK_MONOTONIC_COARSE, &now);
        return static_cast<std::uint64_t>(now.tv_sec) * 1'000'000'000 + static_cast<std::uint64_t>(now.tv_nsec);
    }

    mailbox& box_;
    const boost::asio::any_io_executor executor_;
    const std::function<void()> before_events_;
    callback_timer sleep_;
    std::uint64_t resumed_ns_ = 0;
};

}  // namespace mqb::core
