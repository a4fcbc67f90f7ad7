// publisher: publishes to topics. A message is done with its PUBACK or PUBCOMP; with QoS 0 when the kernel has sent it.
#pragma once

#include "client_id.hpp"
#include "confirmation_wait.hpp"
#include "session.hpp"
#include "support/connect_check.hpp"

#include <mqb/sdk/broker/adaptive_window.hpp>
#include <mqb/sdk/broker/publisher.hpp>

namespace mqb::mqtt {

class publisher final : public broker::publisher {
public:
    publisher(const sdk::context& made, const config& with)
        : broker::publisher(made, with), config_(with.in_route(made)), id_(made, config_), window_(limits_of(config_, made)),
          is_check_(support::is_connect_check(made)) {
        order_on_request(made, promise(with));
    }
    ~publisher() override { stop(); }
    static sdk::promises promise(const config& with);

private:
    struct unconfirmed {
        broker::ticket number;
        broker::clock::time_point published_at;
    };

    void open() override;
    void close() noexcept override;
    void serve() override;
    broker::clock::time_point next_idle_turn() noexcept override { return session_->next_ping(); }
    pollfd watched() override { return session_->watched(true, true); }
    bool can_run_inline(broker::inline_call /*call*/) noexcept override { return !session_->has_unwritten(); }
    bool publish(broker::ticket number, sdk::message_view message) override;
    void flush() override;

    static broker::window_limits limits_of(const config& options, const sdk::context& creation);
    std::string next_client_id();
    bool retains(sdk::message_view message) const;
    void classify_loss(const sdk::failure& loss);
    void await_confirmations();
    bool holds_confirmations() const noexcept;
    void take_all();
    std::string denial(sdk::message_view message);
    void take_confirmation(broker::ticket number, int reason);

    config config_;
    broker::destination topics_{host(), "topic", config_.topic};
    broker::failover failover_;
    const std::string reply_topic_ = config_.request_reply ? config_.reply_topic.value_or("mqbridge/replies/" + name()) : "";
    client_id id_;
    broker::adaptive_window window_;
    const bool is_check_;
    confirmation_wait confirmation_wait_;
    broker::omissions left_out_{host()};
    std::optional<session> session_;
    std::map<int, unconfirmed> unconfirmed_;  // by packet
    bool awaits_write_ = false;               // publish() has found the queue full in this turn
    bool had_protocol_error_ = false;
    bool has_told_of_nobody_ = false, has_warned_of_tombstones_ = false;
};

}  // namespace mqb::mqtt
