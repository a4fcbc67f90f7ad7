// consumer: consumes one queue. Its receipts are delivery tags.
#pragma once

#include "binding_history.hpp"
#include "queue_history.hpp"
#include "replier.hpp"
#include "stream_reader.hpp"
#include "subscription.hpp"
#include "support/connect_check.hpp"
#include "support/origin_log.hpp"
#include "topology.hpp"

#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::amqp {

class consumer final : public broker::consumer<std::uint64_t> {
public:
    consumer(const sdk::context& made, const config& with)
        : broker::consumer<std::uint64_t>(made), config_(with.in_route(made)), topology_(connection_, config_, made),
          stream_(made, config_, connection_), history_(made, config_), bindings_(made, config_), subscription_(made, config_, connection_),
          delivers_pending_first_(made.requires_order() && promise(with).has(MQB_ORDERS_ON_REQUEST)),
          is_connect_check_(support::is_connect_check(made)) {}
    sdk::status control(sdk::control_call& call);
    void free_batch(void* raw);
    ~consumer() override { stop(); }
    static sdk::promises promise(const config& with);

private:
    void open() override;
    void close() noexcept override;
    void serve() override;
    void try_permissions() override { connection_.try_reading(queue_); }
    pollfd watched() override { return {is_full() ? -1 : connection_.socket(), POLLIN, 0}; }
    broker::clock::time_point next_idle_turn() noexcept override;
    void interrupt() noexcept override { connection_.interrupt(), replies_.interrupt(); }
    bool can_run_inline(broker::inline_call call) noexcept override;
    void take(sdk::batch& to, std::vector<std::uint64_t>& tags, const sdk::receive_call& call) override;
    bool is_drained() override;
    bool record(const std::uint64_t& tag, const sdk::settle_entry& entry) override;
    void reply(const std::uint64_t&, sdk::message_view question, sdk::message_view answer) override { replies_.add(question, answer); }
    void give_back(const std::uint64_t& tag) override {
        returned_.push_back(tag);
        hurry();
    }
    void flush() override;
    std::optional<std::uint64_t> lag() override;

    // Independent of the byte budget: RabbitMQ drops a client that stops reading, and a quorum queue limits the redeliveries.
    bool is_full() const noexcept { return backlog_bytes_ >= subscription::max_backlog_bytes; }  // max_in_flight knows no sizes

    static constexpr std::chrono::seconds competitor_interval{2};

    void bind_queue();
    bool may_start_consuming();
    void note_competitors(bool are_present);
    void start_consuming();
    void count_competitors();
    std::optional<queue_counts> ask_counts();
    bool is_queue_empty();
    bool responds_promptly();
    bool watches_competitors() const noexcept { return delivers_pending_first_ && is_consuming_ && can_count_ && !*is_stream_; }
    bool read_until(std::chrono::milliseconds limit, const std::function<bool()>& condition);
    void fill_backlog();
    void adapt_prefetch();
    bool await_deliveries_in_transit();
    void accept(incoming& delivery);
    void requeue_returned();
    bool should_requeue_backlog();
    void requeue_backlog();
    std::uint32_t delivery_count(const incoming& one);

    config config_;
    connection connection_{host(), config_};
    replier replies_{host(), config_, connection_};
    topology topology_;
    stream_reader stream_;
    queue_history history_;
    binding_history bindings_;
    subscription subscription_;
    const bool delivers_pending_first_, is_connect_check_;
    broker::pace competitors_counted_;
    broker::clock::time_point opened_at_, last_full_at_;
    bool has_logged_wait_ = false, has_warned_of_competitor_ = false;
    std::optional<bool> is_stream_;               // none: not inspected yet
    std::optional<bool> is_requeueing_harmless_;  // none: not asked on this connection
    bool has_warned_of_count_ = false, has_reported_silent_cancel_ = false;
    std::string queue_;
    bool has_known_arguments_ = false;
    bool can_count_ = true;  // the broker allows the passive declaration that counts messages and consumers
    bool is_consuming_ = false;
    bool next_settlement_waits_ = false;
    std::deque<incoming> backlog_;
    std::size_t backlog_bytes_ = 0;
    std::set<std::uint64_t> unsettled_;
    std::vector<std::uint64_t> acknowledged_;  // and not written
    std::vector<std::uint64_t> rejected_;      // and not written
    std::vector<std::uint64_t> returned_;      // they are requeued when messages are asked for again, or by closing the channel
    broker::pace quiet_;
    support::origin_log origins_;
    sdk::checkpoint_control checkpoints_;
};

}  // namespace mqb::amqp
