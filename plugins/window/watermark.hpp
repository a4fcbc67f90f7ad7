// Decides from the event times of all lanes which windows are complete.
#pragma once

#include "layout.hpp"

#include <optional>
#include <unordered_map>

namespace mqb::windowing {

// The slowest lane sets the pace. A source does not announce its lanes, so whenever one appears or falls silent, a wait of
// partition_timeout begins in which no window closes. Further changes do not extend a wait. Lane 0 is by definition the only one.
// Times are in milliseconds, and `now` is on the steady clock. Threads: one.
class watermark {
public:
    watermark(const layout& shape, std::optional<std::uint32_t> lane_count) : layout_(shape), lane_count_(lane_count) {}

    // Called before each batch.
    void forget_silent_lanes(std::int64_t now);
    void forget_lane(std::uint64_t id, std::int64_t now);
    // Returns whether complete_until() may have advanced.
    bool observe(std::uint64_t id, std::int64_t time, std::int64_t now);

    std::optional<std::int64_t> waits_until() const noexcept { return waits_until_; }
    // The wait is for a lane that is known to exist.
    bool misses_lane() const noexcept { return lane_count_ || has_silent_lane_; }
    void end_wait() noexcept {
        waits_until_.reset();
        has_silent_lane_ = false;
    }
    // Windows that start before this time are complete.
    std::int64_t complete_until() const;
    // The latest trusted event time, or no_time.
    std::int64_t latest() const noexcept { return latest_; }

private:
    struct lane {
        std::int64_t complete_until = no_time;
        std::int64_t seen_at = 0;
    };

    void on_lanes_changed(std::int64_t now);
    std::int64_t trusted_time(std::int64_t time, std::int64_t now);

    const layout& layout_;
    const std::optional<std::uint32_t> lane_count_;
    std::unordered_map<std::uint64_t, lane> lanes_;
    std::optional<std::int64_t> waits_until_;
    bool has_silent_lane_ = false;
    std::int64_t latest_ = no_time;
    std::int64_t latest_at_ = 0;
    std::int64_t previous_ = no_time;  // the time of the previous event
};

}  // namespace mqb::windowing
