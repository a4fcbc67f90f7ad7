// The round trips that the outputs of one route have reported.
#pragma once

#include <algorithm>
#include <chrono>
#include <map>
#include <mutex>
#include <string>

namespace mqb::core {

// Threads: any.
class output_distance {
public:
    // Replaces the earlier report of the output at `path`, which may now be connected to another server.
    void report(const std::string& path, std::chrono::nanoseconds round_trip) {
        const std::lock_guard lock(mutex_);
        round_trips_[path] = round_trip;
    }

    [[nodiscard]] std::chrono::nanoseconds longest() const {
        const std::lock_guard lock(mutex_);
        std::chrono::nanoseconds result{};
        for (const auto& [path, round_trip] : round_trips_) result = std::max(result, round_trip);
        return result;
    }

private:
    mutable std::mutex mutex_;
    std::map<std::string, std::chrono::nanoseconds> round_trips_;
};

}  // namespace mqb::core
