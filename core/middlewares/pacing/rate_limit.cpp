#include "core/middlewares/pacing/rate_limit.hpp"

#include "core/timers.hpp"

#include <algorithm>
#include <cmath>

namespace mqb::core {

namespace {
constexpr double default_bursts_per_second = 20;
constexpr double max_grant_wait_ns = 1e18;            // 31 years
constexpr std::uint64_t timer_slack_ns = 20'000'000;  // how late the timers of a busy machine are
constexpr std::uint64_t window_grain_ns = 1'000'000;  // grants within it share an entry, which bounds the memory
}  // namespace

rate_limit::rate_limit(double per_second, std::optional<std::uint32_t> burst)
    : interval_ns_(std::min(1e9 / per_second, max_grant_wait_ns)),
      burst_(burst ? *burst : std::max(std::floor(per_second / default_bursts_per_second), 1.0)),
      max_per_window_(std::floor(per_second) + burst_), max_catch_up_ns_(burst ? timer_slack_ns : window_ns) {}

rate_limit::grant rate_limit::reserve(demand wanted, std::uint64_t now) {
    const std::lock_guard lock{mutex_};
    const grant given = next_grant(wanted, now);
    record(given, wanted.since);
    return given;
}

rate_limit::grant rate_limit::peek(demand wanted, std::uint64_t now) {
    const std::lock_guard lock{mutex_};
    return next_grant(wanted, now);
}

void rate_limit::charge(demand passed, std::uint64_t now) {
    const std::lock_guard lock{mutex_};
    record({std::max(now, last_due_), passed.count}, passed.since);
}

// Waiting for a whole burst keeps the batches large at high rates.
rate_limit::grant rate_limit::next_grant(demand wanted, std::uint64_t now) const {
    const double min_count = std::min<double>(wanted.count, burst_);
    const double wait_ns = std::clamp((min_count - credit_) * interval_ns_, 0.0, max_grant_wait_ns);
    std::uint64_t due = std::max(now, later(last_due_, static_cast<std::uint64_t>(std::ceil(wait_ns))));
    double room = max_per_window_ - recent_count_;
    for (const grant& earlier : recent_) {
        const std::uint64_t expiry = later(earlier.due, window_ns);
        if (expiry > due && room >= min_count) break;
        due = std::max(due, expiry);
        room += earlier.count;
    }
    const double allowed = std::min(credit_at(due, wanted.since), room);
    return {due, static_cast<std::uint32_t>(std::clamp<double>(allowed, min_count, wanted.count))};
}

double rate_limit::credit_at(std::uint64_t time, std::uint64_t since) const {
    const std::uint64_t waited_ns = std::min(time - std::min(time, since), max_catch_up_ns_);
    const double max_credit = burst_ + static_cast<double>(waited_ns) / interval_ns_;
    return std::min(credit_ + static_cast<double>(time - last_due_) / interval_ns_, max_credit);
}

void rate_limit::record(grant given, std::uint64_t since) {
    credit_ = credit_at(given.due, since) - given.count;
    last_due_ = given.due;
    while (!recent_.empty() && later(recent_.front().due, window_ns) <= given.due) {
        recent_count_ -= recent_.front().count;
        recent_.pop_front();
    }
    recent_count_ += given.count;
    if (!recent_.empty() && recent_.back().due / window_grain_ns == given.due / window_grain_ns) {
        given.count += recent_.back().count;
        recent_.pop_back();
    }
    recent_.push_back(given);
}

}  // namespace mqb::core
