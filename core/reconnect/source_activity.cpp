#include "core/reconnect/source_activity.hpp"

#include <algorithm>

namespace mqb::core {

namespace {
constexpr std::uint64_t min_recovery_ns = 6'000'000'000;  // longer than the backoff after a failed receive
constexpr std::uint64_t max_fetch_gap_ns = 100'000'000;
}  // namespace

void source_activity::on_receive() noexcept {
    if (!waiting_since_) waiting_since_ = clock_.now_steady();
    finish_backlog();
}

void source_activity::on_batch(const receive_call& result) noexcept {
    waiting_since_.reset();
    was_batch_full_ = result.messages.count >= result.max_messages;
    if (!backlog_) return;
    std::uint64_t taken = result.messages.count;  // in bytes, their delimiters
    if (backlog_->is_in_bytes)
        for (std::uint32_t i = 0; i < result.messages.count; ++i) taken += result.messages[i].payload.size;
    backlog_->remaining -= std::min(taken, backlog_->remaining);
}

void source_activity::on_failed_receive() noexcept {
    waiting_since_.reset();
    recovered_at_ = clock_.now_steady();
    recovery_time_ = min_recovery_ns;
    backlog_.reset();
    caught_up_to_ = 0;
}

void source_activity::on_connection(bool is_up) noexcept {
    const std::uint64_t now = clock_.now_steady();
    if (!is_up && !down_since_) down_since_ = now;
    if (!is_up || !down_since_) return;
    recovered_at_ = now;
    recovery_time_ = std::max(now - *down_since_, min_recovery_ns);
    down_since_.reset();
    backlog_.reset();
    caught_up_to_ = 0;
    if (waiting_since_) waiting_since_ = now;
}

// A later measurement can only end the count early, because it includes newer messages.
void source_activity::on_lag(const std::optional<source_lag>& lag) noexcept {
    const bool is_known = lag && (lag->messages || lag->bytes);
    if (!is_known && (backlog_ || (was_batch_full_ && !has_waited(max_fetch_gap_ns)))) return;
    const std::uint64_t amount = is_known ? lag->messages.value_or(lag->bytes.value_or(0)) : 0;
    if (!backlog_ || amount == 0) backlog_ = backlog{clock_.now_steady(), amount, is_known && !lag->messages};
    if (waiting_since_) finish_backlog();
}

// Only during a receive, when the steps have passed the last batch on.
void source_activity::finish_backlog() noexcept {
    if (!backlog_ || backlog_->remaining != 0) return;
    caught_up_to_ = backlog_->measured_at;
    backlog_.reset();
}

bool source_activity::has_waited(std::uint64_t duration) const noexcept {
    return waiting_since_ && clock_.now_steady() - *waiting_since_ >= duration;
}

bool source_activity::is_in_outage(std::uint64_t quiet_time) const noexcept {
    return down_since_ || clock_.now_steady() - recovered_at_ < std::min(recovery_time_, quiet_time);
}

bool source_activity::is_caught_up(std::uint64_t time, std::uint64_t quiet_time) const noexcept {
    return caught_up_to_ >= time || has_waited(quiet_time);
}

}  // namespace mqb::core
