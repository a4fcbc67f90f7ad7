// Divides or combines sends into batches, runs their steps, and completes the sends. It is private to the library.
#pragma once

#include "codec/compressor.hpp"
#include "http_sink/blame_pace.hpp"
#include "http_sink/circuit_breaker.hpp"
#include "http_sink/destination_history.hpp"
#include "http_sink/publisher.hpp"
#include "http_sink/request_window.hpp"
#include "http_sink/throttled_urls.hpp"

#include <mqb/base/failure_history.hpp>

#include <deque>

namespace mqb::http_sink {

using base::failure_history;

struct detail::pending_send {
    sdk::operation<sdk::send_call> call;
    std::string unsent_reason;  // if the server as a whole has refused some of the messages
    std::optional<std::string> stop_reason;
    std::uint64_t id = 0;
    std::uint64_t earlier_gaps = 0;  // the dispatcher's count when the send started
    std::uint32_t undecided = 0;     // messages that are waiting or running
    bool is_cancelled = false;
    bool has_gap = false;  // with keeps_order: a message must be sent again
};

struct outcome {
    std::int32_t result = MQB_UNSENT;
    std::string reason = {};
    std::chrono::nanoseconds delay = {};
};

inline outcome retry_outcome(std::string reason, std::chrono::nanoseconds delay) { return {MQB_AGAIN, std::move(reason), delay}; }
inline outcome refused_outcome(std::string reason) { return {MQB_REFUSED, std::move(reason)}; }
inline outcome uncertain_outcome(std::string reason) { return {MQB_UNCERTAIN, std::move(reason)}; }

inline bool suggests_overload(int status) noexcept {
    return status == 408 || status == 502 || status == 503 || status == 504 || status == 507;
}

// The status says what is wrong with the request, so it needs no further evidence.
inline bool names_message(int status) noexcept { return status == 400 || status == 409 || status == 413 || status == 415 || status == 422; }

inline sdk::message_id id_of(const batch& messages, std::uint32_t index) noexcept {
    sdk::message_id id;
    std::ranges::copy(messages.message(index).id(), id.begin());
    return id;
}

// Invariants:
//   - Each message of an open send is in one slice of `waiting_`, in one batch of `running_`, or concluded.
//   - A waiting message has no outcome. A send completes when its last message is concluded.
//   - With keeps_order, `running_` followed by `waiting_` is in the order of sending. Nothing is sent behind a gap: neither the rest
//     of its send, nor a send that started before the completion of that send had returned. The exception is a probe, whose message
//     stays unsent.
//   - With keeps_order, no two running batches share a key, and only the result of the first is read. If that is not a success, the
//     others run to their end and return to `waiting_` before it is decided. So every failure is decided with one batch running.
//   - Only with keeps_order can a batch span several sends. Only the last of them can also have waiting messages.
//
// Threads: send and cancel hand their work to the session's thread, which owns everything but `gaps_`. With starts_inline, send
// may take the place of that thread while it sleeps.
class dispatcher final : public detail::send_queue {
public:
    dispatcher(const sdk::context& context, session& client, policy rules, detail::batch_factory make_batch);

    sdk::status send(sdk::send_call& call) override;
    sdk::status describe_stall(sdk::control_call& call) override;
    void cancel(std::uint64_t operation) override;
    void tick(http_client::clock::time_point now) override;

    // For batches.
    const session& client() const noexcept { return session_; }
    codec::compressor& compressor();
    void requeue(const detail::slice& messages);
    void on_result(batch& current);

private:
    std::string_view awaited_condition() const;
    std::string oldest_message_id() const;
    void start_batches();
    bool has_room(std::uint64_t window) const noexcept;
    bool may_overlap() const noexcept { return keyed_concurrency_ > 1 && serial_batches_ == 0; }
    bool is_independent(const batch& last) const;
    static bool leaves_gap(const batch& first, const step& next) noexcept;
    void read_results_in_order();
    void recall_last();
    void cancel_in_order();
    batch& create_batch();
    void start_next_batch();
    void start_batch(batch& current);
    void fill(batch& current);
    bool may_combine() const noexcept;
    static step encode(batch& current);
    step evaluate(batch& current);
    void adapt_window(const batch& finished);
    void follow(batch& current, const step& next);
    void decide(batch& current, const step& next);
    void start_request(batch& current, std::chrono::milliseconds delay);
    void reject(batch& failed, const std::string& reason);
    void split(batch& failed, const std::string& reason);
    void stop(const batch& failed, const std::string& reason);
    bool is_behind_gap(const detail::pending_send& pending) const noexcept;
    void return_blocked();
    void release_callers();
    void cancel_send(std::uint64_t operation);
    void withdraw(const detail::pending_send& pending, const outcome& verdict);
    static detail::pending_send& first_undecided_send(const batch& failed) noexcept;
    std::string blocked_reason() const;
    void conclude(const batch& finished, const outcome& verdict);
    bool conclude(const detail::slice& messages, const outcome& verdict, bool follows_gap = false);
    void release(const detail::slice& messages);
    void complete(detail::pending_send& pending);

    // In isolation.cpp.
    bool isolate(batch& failed, const std::string& reason);
    void blame_message(const batch& single, const std::string& reason);
    bool search_batch(batch& failed, const std::string& reason);
    bool awaits_isolation(const batch& failed) const;
    void decide_items(batch& finished);
    const deferral* blame_items(const batch& finished);
    std::uint32_t unsend_dependents(const batch& finished, bool is_busy);
    void conclude_items(const batch& finished, const std::string& reason);
    void plan_probe(const sdk::message_id& suspect);
    void start_probe();
    void conclude_probe(batch& probe, const step& result);
    bool may_reorder() const noexcept;
    bool has_own_destination(const batch& request) const noexcept;
    void throttle_destination(const batch& failed);
    void return_throttled(const batch& waiting, std::string reason, bool was_sent);
    void note_failed_destination(const batch& failed);
    void advance_later_message();
    bool withhold(batch& current);
    void report_halving(const batch& refused);
    void report_repeats(std::uint32_t messages, std::string_view cause);

    // In failures.cpp.
    void decide_by_status(batch& failed);
    void decide_unsent(const batch& failed);
    void decide_incomplete(batch& failed);
    void conclude_uncertain(batch& failed, std::string reason);
    void note_unanswered(const batch& request);
    bool wait_for_silent_server(batch& failed);
    bool hides_failing_message(const batch& failed) const;
    bool is_outage(const batch& failed) const;
    bool waits_in_outage() const noexcept { return policy_.waits_in_outage || session_.settings().wait_in_outage; }
    void note_failed_messages(const batch& failed);
    bool blames_without_witness(const batch& failed, bool suggests_outage);
    void decide_refused_login(const batch& failed);
    void decide_refused_own_login(const batch& failed);
    void decide_doubtful(batch& failed);
    void decide_unavailable(batch& failed);
    void decide_rejected(batch& failed);
    void throttle(const batch& failed, const std::string& reason);
    void hold(const batch& failed, const std::string& reason);
    void return_unsent(const batch& failed, std::string reason, std::chrono::nanoseconds backoff = {});
    void note_success(const batch& finished);
    void note_failure(const batch& failed, bool blames_server);
    void back_off(const batch& failed, std::string_view reason);
    void report_disconnected(int status, std::string_view reason);
    bool needs_failure(const batch& failed) const noexcept;
    bool is_proxied(const batch& request) const noexcept;

    const sdk::host_ref host_;
    session& session_;
    const policy policy_;
    const detail::batch_factory make_batch_;
    circuit_breaker breaker_;
    failure_history history_;
    blame_pace pace_;
    destination_history destinations_;
    throttled_urls throttled_;
    std::optional<http_client::clock::time_point> pause_end_;  // of the wait for a silent URL; any result ends it
    request_window window_;
    std::unique_ptr<codec::compressor> compressor_;
    std::deque<detail::slice> waiting_;
    std::list<std::unique_ptr<batch>> running_;
    std::atomic<std::uint64_t> gaps_{0};  // completed sends that had one
    std::string spare_body_;              // keeps its capacity for the next batch
    std::string backoff_reason_;
    int last_status_ = 0;          // of the latest request that has ended
    bool is_unreachable_ = false;  // that request found no server
    bool is_overloaded_ = false;   // its status suggests that, and its message is not known to be at fault
    std::size_t probe_count_ = 0;
    std::optional<int> outage_status_;  // with which the output has reported itself disconnected
    const bool has_callers_;            // a sender waits for each message, and repeats it after a failure
    const bool requires_order_;
    const std::uint32_t keyed_concurrency_;  // 1 if batches never overlap by key
    std::uint32_t serial_batches_ = 1;       // that must succeed before batches overlap
    std::optional<step> first_step_;         // of the first batch, while it waits for the others to end
    bool is_reading_results_ = false;
    bool is_gap_explained_ = false;  // the latest batch has failed only for messages that are at fault
    bool seeks_witness_ = false;     // the latest failure may concern only its message or its URL
    bool is_starting_ = false, is_probe_due_ = false, has_reported_repeats_ = false;
};

}  // namespace mqb::http_sink
