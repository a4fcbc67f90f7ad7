// Decides when messages may pass a limiter, and how many at once.
#pragma once

#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>

namespace mqb::core {

// Times are nanoseconds of a steady clock. Any thread: the workers of a route share one limit.
//
// Invariants:
//   - The grants of any second add up to at most the rate plus the burst.
//   - Idle time earns at most the burst. Only messages that a slow endpoint has held up can make up for more.
//   - Grants are due in the order in which they were reserved.
class rate_limit {
public:
    struct grant {
        std::uint64_t due = 0;
        std::uint32_t count = 0;
    };
    struct demand {
        std::uint32_t count = 1;  // at least 1
        std::uint64_t since = 0;  // when the messages began to wait
    };
    static constexpr std::uint64_t window_ns = 1'000'000'000;

    rate_limit(double per_second, std::optional<std::uint32_t> burst);

    // The earliest grant for all or a part of the demand.
    [[nodiscard]] grant reserve(demand wanted, std::uint64_t now);
    // The two halves of reserve, for a caller that learns the count later.
    [[nodiscard]] grant peek(demand wanted, std::uint64_t now);
    void charge(demand passed, std::uint64_t now);

private:
    [[nodiscard]] grant next_grant(demand wanted, std::uint64_t now) const;
    [[nodiscard]] double credit_at(std::uint64_t time, std::uint64_t since) const;
    void record(grant given, std::uint64_t since);

    const double interval_ns_;
    const double burst_;
    const double max_per_window_;
    const std::uint64_t max_catch_up_ns_;
    std::mutex mutex_;
    std::uint64_t last_due_ = 0;
    double credit_ = burst_;    // in messages, after the grant at last_due_
    std::deque<grant> recent_;  // those of the window that ends at last_due_
    double recent_count_ = 0;
};

}  // namespace mqb::core
