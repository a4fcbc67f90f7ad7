// Decides how many requests may be in flight, so that a distant server gets more of them than a near or a busy one.
#pragma once

#include <mqb/sdk/broker/adaptive_window.hpp>

namespace mqb::http_sink {

// The fastest response stands for the round trip. A server that queues further requests yields no higher rate, which ends the growth.
// A server that fails them instead gets the minimum for ten minutes. Threads: one. It reads no clock.
class request_window {
public:
    using clock = std::chrono::steady_clock;

    // A maximum that does not exceed the minimum gives a fixed window.
    request_window(std::uint64_t minimum, std::uint64_t maximum, std::chrono::milliseconds timeout) noexcept
        : minimum_(minimum), window_({.initial = minimum, .max_messages = maximum, .max_bytes = max_bytes, .deadline = timeout}) {}

    std::uint64_t size(clock::time_point now) const noexcept {
        return now < suspended_until_ ? minimum_ : std::max(minimum_, window_.size(now));
    }

    // `bytes` counts the bodies of the request and the response.
    void note_success(clock::time_point start, clock::time_point now, std::uint64_t bytes) noexcept {
        window_.note_round_trip(now - start);
        window_.note_arrival(1, bytes);
        window_.note_progress(1, now);
        if (size(now) > minimum_) wide_until_ = now + std::chrono::seconds(1) + 4 * (now - start);
    }

    // For a failure that too many requests can cause. It counts only if the window may have been wide during the request.
    void note_overload(clock::time_point start, clock::time_point now) noexcept {
        if (start < wide_until_) suspended_until_ = now + std::chrono::minutes(10);
    }

private:
    static constexpr std::uint64_t max_bytes = 16 << 20;

    std::uint64_t minimum_;
    sdk::broker::adaptive_window window_;
    clock::time_point wide_until_, suspended_until_;
};

}  // namespace mqb::http_sink
