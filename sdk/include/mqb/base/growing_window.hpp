// A limit on unconfirmed work that grows with the round trip to a server.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>

namespace mqb::base {

// The size is what the server has confirmed in the last four round trips, between a floor and a ceiling. If the window limits the rate,
// that is several windows, so it grows. If the server limits the rate, it is only what the server can finish in that time.
//
// `total_` is the sum of `recent_`, which is in order of time. Threads: one. It reads no clock.
class growing_window {
public:
    using duration = std::chrono::nanoseconds;
    // A shorter round trip leaves the window at its floor.
    static constexpr duration min_round_trip = std::chrono::milliseconds(5);

    growing_window(std::uint32_t floor, std::uint32_t ceiling) : floor_(floor), ceiling_(std::max(floor, ceiling)) {}

    [[nodiscard]] std::uint32_t size() const noexcept {
        return static_cast<std::uint32_t>(std::clamp<std::uint64_t>(total_, floor_, ceiling_));
    }

    // `now` is the time of a steady clock.
    void note_confirmed(std::uint64_t count, duration round_trip, duration now) {
        recent_.push_back({now, count});
        total_ += count;
        const duration period = round_trip < min_round_trip ? duration::zero() : std::min(round_trips * round_trip, max_period);
        while (!recent_.empty() && now - recent_.front().time >= period) {
            total_ -= recent_.front().count;
            recent_.pop_front();
        }
    }

private:
    // A send can wait for one request and then need two.
    static constexpr int round_trips = 4;
    static constexpr duration max_period = std::chrono::seconds(2);

    struct confirmation {
        duration time{};
        std::uint64_t count = 0;
    };

    std::uint32_t floor_;
    std::uint32_t ceiling_;
    std::deque<confirmation> recent_;
    std::uint64_t total_ = 0;
};

}  // namespace mqb::base
