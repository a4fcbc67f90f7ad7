// consumer: a subscription of core NATS, or a pull consumer of JetStream, which extends the deadline of all that it holds (C020).
#pragma once

#include "delivery_stamper.hpp"
#include "gap_monitor.hpp"
#include "message.hpp"
#include "open_pulls.hpp"
#include "pending_recovery.hpp"
#include "release_batch.hpp"
#include "support/lag_probe.hpp"

#include <mqb/sdk/broker/adaptive_window.hpp>
#include <mqb/sdk/broker/guarantee.hpp>
#include <mqb/sdk/broker/log_consumer.hpp>
#include <mqb/sdk/promises.hpp>
#include <mqb/sdk/route_settings.hpp>

#include <list>

namespace mqb::nats {

// The subject for the acknowledgement; nothing in core NATS.
using receipt = std::list<std::string>::const_iterator;

class consumer final : public broker::log_consumer<receipt> {
public:
    consumer(const sdk::context& made, const config& with)
        : broker::log_consumer<receipt>(made), config_(with.in_route(made)), is_lag_probe_(support::is_lag_probe(made)), guarantee_(made),
          requires_order_(made.requires_order() && (with.pending_first || with.subscriber_mode)),
          byte_share_(static_cast<std::int64_t>(broker::read_ahead_share(made.byte_budget()))), send_window_(sdk::send_window_of(made)),
          long_pull_time_(std::clamp<std::chrono::nanoseconds>(made.shutdown_timeout() / 2, pull_time, 5 * pull_time)) {
        if (!config_.no_jetstream) gaps_.emplace(made, config_);
        if (!config_.no_jetstream && !config_.subscriber_mode && sdk::must_give_stamps(made)) stamper_.emplace(config_);
    }
    ~consumer() override { stop(); }
    static sdk::promises promise(const config& with);
    sdk::status control(sdk::control_call& call);

private:
    void open() override;
    void close() noexcept override;
    void serve() override;
    broker::clock::time_point next_idle_turn() noexcept override;
    pollfd watched() override;
    void take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;
    bool record(const receipt& of, const sdk::settle_entry& entry) override;
    void reply(const receipt& of, sdk::message_view question, sdk::message_view answer) override;
    void give_back(const receipt& of) override { returned_.push_back(of); }
    void flush() override;
    bool can_run_inline(broker::inline_call call) noexcept override;
    std::optional<std::uint64_t> lag() override;
    bool can_go_back() const noexcept override { return stamper_.has_value(); }
    void go_back(std::span<const sdk::position_gap> gaps) override;
    std::vector<sdk::commit_mark> exchange_marks(std::span<const sdk::commit_mark> changed) override;
    void unsubscribe() override;

    void open_connection();
    void reopen_without_driver();
    void open_jetstream();
    void attach_consumer(const stream_info& stream);
    void store_marks();
    void log_start(bool is_stream_replaced);
    void report_limits(const stream_info& stream);
    unsettled_messages unsettled(bool includes_held) const;
    sdk::message_id id_of(const delivery& delivered) const;
    void check_for_gaps();
    void verify_stamps();
    void release_excess();
    void warn_of_last_deliveries();
    void finish_pull();
    void return_read_ahead();
    bool may_pull_long() const;
    void open_window();
    std::int64_t read_ahead_bytes() const;
    void pull(std::int64_t batch_size);
    void end_overdue_pulls();
    bool expects_redeliveries() const noexcept;
    std::int64_t messages_within(std::int64_t bytes) const noexcept;
    void pull_first(std::int64_t batch_size);
    void pull_ahead(std::int64_t batch_size);
    std::uint64_t send_pull(std::int64_t messages, std::int64_t bytes);
    void take_status(const message& received);
    bool admits(const char* ack_subject);
    void collect_pulled();
    void collect_core();
    void drop_unreceived_replies(std::size_t count);
    void acknowledge(const receipt& of, std::string_view word);
    void tell_of_all_held(std::string_view word);

    config config_;
    const bool is_lag_probe_;
    broker::guarantee guarantee_;
    const bool requires_order_;
    const std::int64_t byte_share_;
    const std::int64_t send_window_;
    const std::chrono::nanoseconds long_pull_time_;  // of an idle input; a stop may have to wait for its end
    connector connector_{[this] { return is_stopping(); }};
    std::optional<connection> connection_;
    const std::string status_subject_ = sdk::join(inbox_prefix, broker::unique_name());
    bool has_warned_of_watch_ = false;
    subscription reply_watch_;  // of status_subject_
    std::deque<message> backlog_;
    release_batch spent_;
    broker::arrival arrival_;
    broker::omissions left_out_{host()};
    broker::pace quiet_, replied_;
    bool is_unsubscribed_ = false;

    std::optional<jetstream> jetstream_;
    consumer_info consumer_;
    bool has_logged_start_ = false;
    broker::position_ids ids_;
    std::string inbox_;
    std::list<std::string> held_;    // given and not settled
    std::vector<receipt> returned_;  // of those; they go back when messages are asked for again, or at the end
    open_pulls pulls_;
    std::optional<std::uint64_t> unserved_pull_;  // of pull_first(), until a message arrives
    broker::adaptive_window window_;              // of the messages that are awaited or in backlog_
    std::int64_t backlog_bytes_ = 0;
    std::int64_t message_bytes_ = 0;  // the mean of the last arrivals
    bool is_redelivering_ = false;    // the server sends redeliveries first, so a new message ends them
    std::size_t batch_size_ = 0;
    broker::clock::time_point taken_at_, arrived_at_, pulls_end_at_;
    broker::pace extended_;
    bool has_unconfirmed_replies_ = false;
    std::vector<std::pair<receipt, std::string>> deferred_;  // acknowledgements that wait for those replies
    std::optional<pending_recovery> recovery_;
    std::optional<gap_monitor> gaps_;
    std::optional<delivery_stamper> stamper_;
    std::vector<sdk::commit_mark> unstored_marks_;
    broker::pace marks_stored_;
};

}  // namespace mqb::nats
