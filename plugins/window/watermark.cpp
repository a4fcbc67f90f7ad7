#include "watermark.hpp"

#include <algorithm>
#include <utility>

namespace mqb::windowing {

void watermark::on_lanes_changed(std::int64_t now) {
    const bool knows_all = lanes_.contains(0) || (lane_count_ && lanes_.size() >= *lane_count_);
    if (knows_all)
        end_wait();
    else if (!waits_until_)
        waits_until_ = now + layout_.partition_timeout;
}

// A lane also seems silent after the route has stalled. The wait gives it time to return.
void watermark::forget_silent_lanes(std::int64_t now) {
    const auto is_silent = [&](const auto& entry) { return now - entry.second.seen_at > layout_.partition_timeout; };
    if (std::erase_if(lanes_, is_silent) == 0) return;
    has_silent_lane_ = true;
    on_lanes_changed(now);
}

void watermark::forget_lane(std::uint64_t id, std::int64_t now) {
    if (lanes_.erase(id) != 0) on_lanes_changed(now);
}

// A leap ahead is trusted only as far as two consecutive events agree, so one wrong timestamp does not make the other events late.
std::int64_t watermark::trusted_time(std::int64_t time, std::int64_t now) {
    const auto trust = [&](std::int64_t candidate) {
        if (candidate <= latest_) return;
        latest_ = candidate;
        latest_at_ = now;
    };
    trust(std::min(time, std::exchange(previous_, time)));
    if (time <= latest_ + (now - latest_at_) + layout_.size + layout_.max_future) trust(time);
    return std::min(time, latest_);
}

bool watermark::observe(std::uint64_t id, std::int64_t time, std::int64_t now) {
    const auto [entry, is_new] = lanes_.try_emplace(id);
    if (is_new) on_lanes_changed(now);
    lane& source = entry->second;
    source.seen_at = now;
    const std::int64_t boundary = layout_.start_of(trusted_time(time, now) - layout_.lateness);
    if (boundary <= source.complete_until) return false;
    source.complete_until = boundary;
    return true;
}

std::int64_t watermark::complete_until() const {
    if (waits_until_ || lanes_.empty()) return no_time;
    std::int64_t slowest = INT64_MAX;
    for (const auto& entry : lanes_) slowest = std::min(slowest, entry.second.complete_until);
    return slowest;
}

}  // namespace mqb::windowing
