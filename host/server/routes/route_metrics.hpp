// What is measured about a route besides its ledger. The values continue across restarts of the route.
#pragma once

#include "core/counters.hpp"

#include <algorithm>
#include <array>

namespace mqb::host {

// One writer at a time; any thread may read.
struct histogram {
    // Inclusive upper bounds. The last bucket has none.
    static constexpr std::array<double, 16> bounds_seconds{0.0001, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05,
                                                           0.1,    0.25,   0.5,   1,      2.5,   5,    10,    30};

    void add(std::uint64_t duration_ns, std::uint64_t weight) noexcept {
        const double seconds = static_cast<double>(duration_ns) / 1e9;
        buckets[static_cast<std::size_t>(std::ranges::lower_bound(bounds_seconds, seconds) - bounds_seconds.begin())].add(weight);
        sum_seconds.store(sum_seconds.load(std::memory_order_relaxed) + seconds * static_cast<double>(weight), std::memory_order_relaxed);
    }

    std::array<core::counter, bounds_seconds.size() + 1> buckets;
    std::atomic<double> sum_seconds{0};
};

struct route_metrics {
    histogram latency;        // of each message
    histogram send_duration;  // of each send
    std::atomic<std::uint64_t> retries{0};
    core::counter reconnects;
};

}  // namespace mqb::host
