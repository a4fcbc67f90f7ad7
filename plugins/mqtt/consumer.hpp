// consumer: subscribes to filters. It lets the session write its acknowledgements only when all that it has read is settled.
#pragma once

#include "client_id.hpp"
#include "filter_record.hpp"
#include "retained_watch.hpp"
#include "session.hpp"
#include "support/connect_check.hpp"
#include "support/origin_log.hpp"
#include "window_check.hpp"

#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/broker/guarantee.hpp>
#include <mqb/sdk/broker/request_overlap.hpp>
#include <mqb/sdk/broker/source_record.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::mqtt {

// The session has the acknowledgement.
struct receipt {};

class consumer final : public broker::consumer<receipt> {
public:
    consumer(const sdk::context& made, const config& with)
        : broker::consumer<receipt>(made), config_(with.in_route(made)), id_(made, config_), guarantee_(made),
          shutdown_timeout_(made.shutdown_timeout()), is_check_(support::is_connect_check(made)),
          requires_at_least_once_(made.requires_at_least_once()),
          record_(made, sdk::join("the session \"", id_.text(), "\" on ", config_.identity_of(config_.servers().front()))),
          filter_record_(made, config_.topic.names()), overlap_(made) {}
    ~consumer() override { stop(); }
    static sdk::promises promise(const config& with);
    sdk::status control(sdk::control_call& call);
    void free_batch(void* raw);

private:
    void open() override;
    void close() noexcept override;
    void serve() override;
    broker::clock::time_point next_idle_turn() noexcept override;
    pollfd watched() override { return session_->watched(((is_asked() && may_take()) || expects_receive_) && may_read(), may_write()); }
    bool can_run_inline(broker::inline_call /*call*/) noexcept override {
        return unconfirmed_replies_ == 0 && !is_given_back_ && !config_.overlap_requests;
    }
    void take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;
    bool record(const receipt&, const sdk::settle_entry&) override { return --unsettled_, true; }
    void reply(const receipt&, sdk::message_view question, sdk::message_view answer) override;
    void give_back(const receipt&) override { --unsettled_, is_given_back_ = true; }
    void flush() override;

    bool may_write() const noexcept { return unsettled_ == 0 && session_->messages.empty() && !is_given_back_; }
    // Not while a packet is half written: a ping would stand in the middle of it.
    bool may_read() const noexcept { return !may_write() || !session_->has_unwritten(); }
    bool may_take() const noexcept { return unsettled_ == 0 || !config_.overlap_requests || (!is_given_back_ && overlap_.allows_batch()); }

    bool awaits_retained() const noexcept {
        return !config_.is_v5() && config_.resume && config_.skips_repeated_retained() && !config_.live_only && !has_had_retained_;
    }

    void load_record();
    void save_record();
    void try_filters(const broker::url& server);
    void check_session();
    void check_expiry(const std::string& address);
    void finish_retained();
    void finish_unsubscribing();
    void add(const incoming& message, std::string_view payload, sdk::batch& to);
    void check_window();
    session& reply_session();
    void await_replies();

    config config_;
    client_id id_;
    broker::guarantee guarantee_;
    const std::chrono::milliseconds shutdown_timeout_;
    const bool is_check_, requires_at_least_once_;
    broker::failover failover_;
    broker::omissions left_out_{host()};
    std::optional<session> session_;
    // The library queues acknowledgements ahead of replies, so replies need a connection of their own to be confirmed first.
    std::optional<session> replies_;
    std::size_t unconfirmed_replies_ = 0;
    bool shares_session_ = false;  // the broker has refused that connection
    bool had_session_ = false, has_warned_of_window_ = false;
    bool has_had_retained_ = false;  // with MQTT 3.1.1: in this session, for the present filters
    retained_watch retained_;
    std::uint32_t unsettled_ = 0, unacknowledged_ = 0;  // the latter: given since the last write
    window_check window_check_;
    bool is_given_back_ = false, has_asked_for_end_ = false;
    bool is_caught_up_ = false;     // the last take found nothing
    bool expects_receive_ = false;  // keeps the socket watched after a take, so that the next receive need not wake the thread
    broker::pace quiet_;
    support::origin_log origins_;
    broker::source_record record_;
    filter_record filter_record_;
    std::vector<std::string> removed_filters_;  // until the broker has confirmed their removal
    bool has_reported_expiry_ = false;
    broker::request_overlap overlap_;
};

}  // namespace mqb::mqtt
