#include "http_sink/circuit_breaker.hpp"

#include <algorithm>

namespace mqb::http_sink {

circuit_breaker::clock::duration circuit_breaker::remaining_backoff() const noexcept {
    return std::max(resume_at_ - clock::now(), clock::duration::zero());
}

bool circuit_breaker::admits(std::size_t in_flight) const noexcept {
    if (in_flight >= concurrency_) return false;
    const clock::time_point now = clock::now();
    if (now < resume_at_) return false;
    return in_flight < window_ || now - last_start_time_ >= std::chrono::seconds(1);
}

std::uint64_t circuit_breaker::number_request() noexcept {
    last_start_time_ = clock::now();
    return ++last_started_;
}

void circuit_breaker::on_success(std::uint64_t request, const sdk::message_id& message) {
    suspects_.erase(message);
    if (request <= last_before_trip_) return;
    last_succeeded_ = std::max(last_succeeded_, request);
    streak_ = 0;
    backoff_ = {};
    window_ = std::min(window_ + 1, concurrency_);
}

void circuit_breaker::on_failure(const sdk::message_id& message) {
    constexpr std::size_t max_suspects = 16384;
    if (suspects_.size() >= max_suspects) suspects_.clear();
    suspects_[message] = last_started_;
    ++streak_;
}

bool circuit_breaker::is_singled_out(const sdk::message_id& message) const {
    const auto suspect = suspects_.find(message);
    return suspect != suspects_.end() && last_succeeded_ > suspect->second;
}

void circuit_breaker::trip(std::uint64_t request, clock::duration retry_after) {
    const clock::time_point now = clock::now();
    resume_at_ = std::max(resume_at_, now + retry_after);
    if (request <= last_before_trip_) return;
    last_before_trip_ = last_started_;
    window_ = 1;
    backoff_ = std::clamp<clock::duration>(2 * backoff_, std::chrono::milliseconds(100), std::chrono::seconds(5));
    resume_at_ = std::max(resume_at_, now + backoff_);
}

}  // namespace mqb::http_sink
