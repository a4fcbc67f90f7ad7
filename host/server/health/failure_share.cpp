#include "host/server/health/failure_share.hpp"

namespace mqb::host {

// A share that hovers around one threshold would flap, so it ends only at half of that at which it begins.
void failure_share::add(outcomes latest, std::chrono::steady_clock::time_point now) {
    constexpr std::uint64_t begins_at_one_in = 20;
    constexpr std::uint64_t lasts_at_one_in = 40;
    if (latest.all() != 0) {
        intervals_.push_back({now, latest});
        sum_.failed += latest.failed;
        sum_.passed += latest.passed;
    }
    if (intervals_.empty()) return;
    const auto is_expired = [now](const interval& one) { return now - one.end >= window; };
    while (intervals_.size() > 1 && is_expired(intervals_.front())) {
        sum_.failed -= intervals_.front().counted.failed;
        sum_.passed -= intervals_.front().counted.passed;
        intervals_.erase(intervals_.begin());
    }
    is_old_ = is_expired(intervals_.back());
    if (is_high_)
        is_high_ = sum_.failed * lasts_at_one_in >= sum_.all();
    else
        is_high_ = latest.failed != 0 && sum_.failed * begins_at_one_in >= sum_.all();
}

}  // namespace mqb::host
