// Slows an output down as a whole while its server refuses requests.
#pragma once

#include <mqb/sdk/message_id.hpp>

#include <chrono>
#include <map>

namespace mqb::http_sink {

// States:
//   working  `window_` requests may be in flight. Each success widens the window, up to the configured concurrency.
//   tripped  No request starts before `resume_at_`, and then one at a time. A refusal doubles the backoff, and a success ends the state.
//
// In both states, one more request may start after each second without a start, so that a slow response cannot block the output.
//
// Requests are numbered as they start. The response to one that started before the latest trip is old news and changes no state,
// although its Retry-After is obeyed. Threads: one.
class circuit_breaker {
public:
    using clock = std::chrono::steady_clock;

    explicit circuit_breaker(std::size_t concurrency) : concurrency_(concurrency), window_(concurrency) {}

    bool is_tripped() const noexcept { return backoff_ != clock::duration::zero(); }
    clock::duration remaining_backoff() const noexcept;
    bool admits(std::size_t in_flight) const noexcept;
    std::uint64_t number_request() noexcept;

    // The server has processed the request, although it may have rejected the content.
    void on_success(std::uint64_t request, const sdk::message_id& message);
    // For a failure that may concern either the message or the server.
    void on_failure(const sdk::message_id& message);
    // So many requests have failed in a row that the server is the likely cause.
    bool has_long_streak() const noexcept { return streak_ >= long_streak; }
    // The message has failed before, and the server has since processed another request.
    bool is_singled_out(const sdk::message_id& message) const;
    // Lets the window grow from one request again, without a backoff.
    void narrow() noexcept { window_ = 1; }
    void trip(std::uint64_t request, clock::duration retry_after);

private:
    static constexpr std::size_t long_streak = 20;

    const std::size_t concurrency_;
    std::size_t window_;
    std::size_t streak_ = 0;
    clock::duration backoff_{};
    clock::time_point resume_at_, last_start_time_;
    std::uint64_t last_started_ = 0, last_before_trip_ = 0, last_succeeded_ = 0;
    std::map<sdk::message_id, std::uint64_t> suspects_;  // with `last_started_` at the time of their failure
};

}  // namespace mqb::http_sink
