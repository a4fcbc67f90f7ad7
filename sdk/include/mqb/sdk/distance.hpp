// Tells a route the round trip to its output's server, so that the send window can grow.
#pragma once

#include <mqb/route.h>
#include <mqb/base/growing_window.hpp>
#include <mqb/sdk/context.hpp>

namespace mqb::sdk {

// The output's surface must state the fact `reports_distance`. Threads: any, while the instance lives.
class distance_report {
public:
    // Call it while the instance is created.
    explicit distance_report(const context& creation) noexcept
        : table_(creation.table_of<mqb_route_distance>("", MQB_ROUTE_DISTANCE_ID)), host_(creation.raw().host) {}

    // Call it after each connect. `request` waits for something that the server answers at once. A busy machine delays some
    // answers, so the server counts as distant only if at least three in a row, over at least 100 ms, are slow. `request` does not run
    // if the route's window is fixed. Returns whether the window can grow now.
    bool measure(const auto& request) const {
        if (table_ == nullptr) return false;
        constexpr int min_samples = 3;
        const auto earliest_end = std::chrono::steady_clock::now() + std::chrono::milliseconds(100);
        auto shortest = std::chrono::nanoseconds::max();
        for (int sample = 0; shortest >= base::growing_window::min_round_trip; ++sample) {
            const auto start = std::chrono::steady_clock::now();
            if (sample >= min_samples && start >= earliest_end) break;
            request();
            shortest = std::min<std::chrono::nanoseconds>(shortest, std::chrono::steady_clock::now() - start);
        }
        table_->report(host_, static_cast<std::uint64_t>(shortest.count()));
        return shortest >= base::growing_window::min_round_trip;
    }

private:
    const mqb_route_distance* table_;
    mqb_host* host_;
};

}  // namespace mqb::sdk
