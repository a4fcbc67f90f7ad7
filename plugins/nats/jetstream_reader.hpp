// Reads a pull consumer of JetStream, and extends the deadlines of all messages that it holds.
#pragma once

#include "delivery_stamper.hpp"
#include "gap_monitor.hpp"
#include "pending_recovery.hpp"
#include "pull_planner.hpp"
#include "reader.hpp"
#include "stream_limits.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::nats {

// Invariants:
//   - Each unsettled message of this connection is in backlog_ or in held_.
//   - A request is acknowledged only after the server has accepted its reply.
//   - inbox_ is empty until open() has attached the consumer.
class jetstream_reader final : public reader {
public:
    jetstream_reader(const sdk::context& context, const config& options, reader_owner owner);

    void open() override;
    void serve() override;
    broker::clock::time_point next_idle_turn() noexcept override;
    pollfd watched() override { return connection_->watched(); }
    void take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;
    void reply(sdk::message_view request, sdk::message_view response) override;
    void record(const receipt& of, const sdk::settle_entry& entry) override;
    void give_back(const receipt& of) override { returned_.push_back(of); }
    void flush() override;
    bool can_run_inline() noexcept override;
    std::optional<std::uint64_t> lag() override;
    void try_permissions() override;

    sdk::status control_checkpoint(sdk::control_call& call) { return gaps_.control(call); }
    // As of broker::log_consumer.
    bool can_go_back() const noexcept { return stamper_.has_value(); }
    void go_back(std::span<const sdk::position_gap> gaps);
    std::vector<sdk::commit_mark> exchange_marks(std::span<const sdk::commit_mark> changed);

private:
    void finish() override;
    void forget_connection() noexcept override;

    void reopen_without_driver();
    void report_new_consumer();
    void check_unfiltered_consumer(const std::optional<stream_info>& stream) const;
    void report_unknown_stream(const std::string& refusal);
    void attach_consumer(const std::optional<stream_info>& stream);
    void start_planner();
    void store_marks();
    void log_start(bool is_stream_replaced);
    void report_limits(const std::optional<stream_info>& stream);
    unsettled_messages unsettled(bool includes_held) const;
    sdk::message_id id_of(const delivery& delivered) const;
    void add_message(sdk::batch& to, message received);
    void check_for_gaps();
    void verify_stamps();
    void release_excess();
    void warn_of_last_deliveries();
    void finish_pull();
    void return_read_ahead();
    bool may_pull_long() const;
    std::string body_of(const pull_request& request) const;
    void pull();
    void try_first_acknowledgement();
    void end_overdue_pulls();
    void take_status(const message& received);
    bool admits(const char* ack_subject);
    void collect_pulled();
    void acknowledge(const receipt& of, std::string_view word);
    void tell_of_all_held(std::string_view word);

    const std::string directory_;
    const bool is_lag_probe_, is_connect_check_, requires_order_;
    const pull_budget budget_;
    broker::guarantee guarantee_;
    stream_limits limits_;
    gap_monitor gaps_;
    std::optional<delivery_stamper> stamper_;
    std::vector<sdk::commit_mark> unstored_marks_;
    broker::pace marks_stored_;
    bool has_logged_start_ = false, has_reported_unknown_stream_ = false, has_reported_unstored_marks_ = false;
    bool was_pull_refused_ = false;  // as malformed, and none has worked since

    // These belong to one connection.
    std::optional<jetstream> jetstream_;
    consumer_info consumer_;
    std::optional<broker::position_ids> ids_;  // empty if the stream's identity is unknown
    std::string inbox_;
    pull_planner planner_;
    std::optional<pending_recovery> recovery_;
    std::list<std::string> held_;    // given and not settled
    std::vector<receipt> returned_;  // of those; they go back when messages are asked for again, or at the end
    std::int64_t backlog_bytes_ = 0;
    bool is_redelivering_ = false;     // the server sends redeliveries first, so a new message ends them
    bool awaits_ack_subject_ = false;  // only the first message shows its form
    std::size_t batch_size_ = 0;
    broker::clock::time_point taken_at_, arrived_at_;
    broker::pace extended_;
    bool has_unconfirmed_replies_ = false;
    std::vector<std::pair<receipt, std::string>> deferred_;  // acknowledgements that wait for those replies
};

}  // namespace mqb::nats
