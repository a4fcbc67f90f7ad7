// The current time as expressions and templates see it. Any thread.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>

namespace mqb::core {

// Replaces the system's clock in the whole process while it is not 0. Only `mqbridge test` sets it.
inline std::atomic<std::uint64_t> simulated_wall_time_ns{0};

// Nanoseconds since 1970.
[[nodiscard]] inline std::uint64_t wall_time_ns() noexcept {
    const std::uint64_t simulated = simulated_wall_time_ns.load(std::memory_order_relaxed);
    if (simulated != 0) return simulated;
    const std::chrono::nanoseconds elapsed = std::chrono::system_clock::now().time_since_epoch();
    return static_cast<std::uint64_t>(elapsed.count());
}

}  // namespace mqb::core
