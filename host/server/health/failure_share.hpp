// Decides whether failures are a notable share of a route's recent outcomes.
#pragma once

#include <chrono>
#include <cstdint>
#include <vector>

namespace mqb::host {

// The latest outcomes never expire, so silence alone does not end a high share. Only a failure can begin one.
class failure_share {
public:
    static constexpr std::chrono::seconds window{30};

    struct outcomes {
        std::uint64_t failed = 0;
        std::uint64_t passed = 0;

        [[nodiscard]] std::uint64_t all() const noexcept { return failed + passed; }
    };

    // `latest` happened since the previous call, and may be empty.
    void add(outcomes latest, std::chrono::steady_clock::time_point now);

    [[nodiscard]] bool is_high() const noexcept { return is_high_; }
    // The latest outcomes are older than the window.
    [[nodiscard]] bool is_old() const noexcept { return is_old_; }
    [[nodiscard]] outcomes recent() const noexcept { return sum_; }

private:
    struct interval {
        std::chrono::steady_clock::time_point end;
        outcomes counted;
    };

    std::vector<interval> intervals_;  // oldest first; none is empty
    outcomes sum_;
    bool is_high_ = false;
    bool is_old_ = false;
};

}  // namespace mqb::host
