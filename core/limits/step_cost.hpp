// The computing time of one of several fused steps. They run as one call, whose time is divided among them by these estimates.
#pragma once

#include <algorithm>
#include <atomic>

namespace mqb::core {

// Threads: any. Concurrent samples may overwrite each other.
class step_cost {
public:
    // A sample is capped, because the thread may have been preempted.
    void add_sample(double duration_ns) noexcept {
        const double mean = duration_ns_.load(std::memory_order_relaxed);
        if (mean == 0)
            duration_ns_.store(duration_ns, std::memory_order_relaxed);
        else
            approach(duration_ns_, std::min(duration_ns, 4 * mean + 1000));
        approach(reach_, 1);
    }
    // An earlier step has removed the sampled message.
    void add_miss() noexcept { approach(reach_, 0); }
    // For each message that enters the fused steps. Never zero.
    [[nodiscard]] double mean_ns() const noexcept { return 1 + duration_ns_ * reach_; }

    std::atomic<bool> is_fused{false};  // the step that wraps this one runs it

private:
    static void approach(std::atomic<double>& mean, double sample) noexcept {
        const double previous = mean.load(std::memory_order_relaxed);
        mean.store(previous + (sample - previous) / 32, std::memory_order_relaxed);
    }

    std::atomic<double> duration_ns_{0}, reach_{1};
};

}  // namespace mqb::core
