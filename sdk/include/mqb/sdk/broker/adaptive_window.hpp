// Decides how many messages a consumer may request ahead, from the round trip to its broker and the rate of its route.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

namespace mqb::sdk::broker {

// How many bytes an input may hold outside its route: half of context::byte_budget(), but at least 128 KiB.
constexpr std::uint64_t read_ahead_share(std::uint64_t byte_budget) noexcept {
    return byte_budget == 0 ? INT64_MAX : std::max<std::uint64_t>(byte_budget / 2, 128 << 10);
}

struct window_limits {
    std::optional<std::uint64_t> fixed{};   // the user's value, which overrides everything else
    std::uint64_t initial = 100;            // also the window of a slow or stalled route
    std::uint64_t max_messages = 32'768;    // of the protocol or the server
    std::uint64_t max_bytes = 0;            // a share of context::byte_budget(); 0: no limit
    std::chrono::milliseconds deadline{0};  // after which the broker redelivers; 0: none
};

// The window covers three round trips at the route's rate. While the window limits that rate, it therefore triples with each sample.
// Threads: one. It reads no clock.
class adaptive_window {
public:
    using time_point = std::chrono::steady_clock::time_point;
    using seconds = std::chrono::duration<double>;

    explicit adaptive_window(const window_limits& limits = {}) noexcept : limits_(limits) {}

    // At least 1. Only max_bytes and max_messages reduce it below `initial`.
    std::uint64_t size(time_point now) const noexcept {
        if (limits_.fixed) return *limits_.fixed;
        const auto target = is_stalled(now) ? 0 : static_cast<std::uint64_t>(target_);
        return std::min(std::max({target, limits_.initial, std::uint64_t{1}}), capacity());
    }
    // How many more messages may be requested.
    std::uint64_t room(std::uint64_t outstanding, time_point now) const noexcept {
        const std::uint64_t window = size(now);
        return window - std::min(window, outstanding);
    }
    // Whether the route has made no progress for several round trips, or none yet.
    bool is_stalled(time_point now) const noexcept { return !last_progress_ || now - *last_progress_ > patience + 4 * round_trip(); }
    // The smallest sample, because the others include queueing. Zero before the first.
    seconds round_trip() const noexcept { return round_trip_.value_or(seconds::zero()); }

    // The duration of a request that the broker answers at once.
    void note_round_trip(seconds sample) noexcept { round_trip_ = std::min(sample, round_trip_.value_or(sample)); }

    // Messages have arrived. The estimate of their size rises at once, and falls as smaller messages replace a window of them.
    void note_arrival(std::uint64_t messages, std::uint64_t bytes) noexcept {
        if (messages == 0) return;
        const double mean = static_cast<double>(bytes) / static_cast<double>(messages);
        const double weight = std::min(0.5, static_cast<double>(messages) / static_cast<double>(capacity()));
        message_bytes_ = std::max(mean, message_bytes_ + weight * (mean - message_bytes_));
    }

    // The route waits for messages although the window is used up. This reveals delays that the round trip does not show.
    void note_starved() noexcept { is_starved_ = true; }

    // Messages have left the window: settled ones if it counts unacknowledged messages, taken ones if it counts those fetched ahead.
    void note_progress(std::uint64_t messages, time_point now) noexcept {
        if (messages == 0) return;
        const bool was_stalled = is_stalled(now);
        last_progress_ = now;
        sample_messages_ += messages;
        const seconds elapsed = now - sample_start_;
        if (!was_stalled && elapsed < std::max(round_trip(), min_sample_time)) return;
        target_ = was_stalled ? 0 : target_for(static_cast<double>(sample_messages_) / elapsed.count(), now);
        sample_start_ = now;
        sample_messages_ = 0;
        is_starved_ = false;
    }

    // For a new connection, which may lead to another server. Keeps the message size.
    void reset() noexcept {
        round_trip_.reset();
        last_progress_.reset();
    }

private:
    static constexpr double round_trips = 3;
    static constexpr double decay = 0.875;
    static constexpr seconds min_sample_time{0.02};
    static constexpr seconds patience{0.25};  // the work that a window may hold on a short link
    static constexpr seconds max_hold_time{2};

    std::uint64_t capacity() const noexcept {
        const std::uint64_t message_bytes = std::max<std::uint64_t>(static_cast<std::uint64_t>(message_bytes_), 1);
        const std::uint64_t by_bytes = limits_.max_bytes == 0 ? UINT64_MAX : limits_.max_bytes / message_bytes;
        return std::max<std::uint64_t>(std::min(by_bytes, limits_.max_messages), 1);
    }
    // The longest time that the route may need for a whole window.
    seconds hold_time() const noexcept {
        const seconds for_link = std::clamp(round_trips * round_trip(), patience, max_hold_time);
        return limits_.deadline.count() > 0 ? std::min(for_link, seconds(limits_.deadline) / 10) : for_link;
    }
    double target_for(double rate, time_point now) const noexcept {
        const auto current = static_cast<double>(size(now));
        const double for_link = rate * round_trips * round_trip().count();
        const double wanted = std::max(for_link, current * (is_starved_ ? 2 : decay));
        return std::min({wanted, rate * hold_time().count(), static_cast<double>(capacity())});
    }

    window_limits limits_;
    std::optional<seconds> round_trip_;
    std::optional<time_point> last_progress_;
    time_point sample_start_;  // a sample runs from one progress to another, so a large batch does not look like a high rate
    std::uint64_t sample_messages_ = 0;
    double target_ = 0;
    double message_bytes_ = 0;
    bool is_starved_ = false;
};

}  // namespace mqb::sdk::broker
