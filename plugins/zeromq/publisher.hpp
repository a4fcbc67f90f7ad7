// publisher: writes a PUSH, PUB, REQ, DEALER or ROUTER socket. At the high-water mark its sends wait.
#pragma once

#include "connection.hpp"
#include "framing.hpp"
#include "send_queue.hpp"

#include <mqb/sdk/broker/publisher.hpp>

namespace mqb::zeromq {

class publisher final : public broker::publisher {
public:
    publisher(const sdk::context& made, const config& with)
        : broker::publisher(made, with.at_side(made.side())), config_(with.in_route(made)),
          has_end_(made.drains() || made.input_promises(MQB_FINITE)), has_durable_input_(made.input_promises(MQB_KEEPS_POSITION)) {
        order_on_request(made, promise(with));
    }
    ~publisher() override { stop(); }
    static sdk::promises promise(const config& with);

private:
    // libzmq drops a lost peer's frames only after it has reported the loss, and only in or after a later call on the socket.
    enum class socket_call : std::uint8_t {
        harmless,  // no loss was reported when it had returned
        send,      // it has accepted the newest frame of `queue_`
        other
    };

    void open() override {
        secrets_.reread();
        connection_.emplace(host(), config_, secrets_);
    }
    void close() noexcept override;
    void serve() override;
    pollfd watched() override;
    broker::clock::time_point next_idle_turn() noexcept override { return connection_->next_deadline(); }
    void try_permissions() override { connection_->require_peer(); }
    bool publish(broker::ticket number, sdk::message_view message) override;
    void flush() override;

    bool has_topic_frame() const noexcept { return config_.is(pattern::pub) && (config_.topic || config_.format == framing::raw_framed); }
    bool follows_messages() const noexcept;
    bool awaits_subscribers();
    std::size_t write(broker::ticket number, sdk::message_view message);
    socket::outcome send_message(broker::ticket number, sdk::message_view message);
    int subscriber_count() const noexcept { return connection_->peers().awaits_peer() ? 0 : subscriptions_; }
    peer_changes confirm_sent();
    void take_subscription(std::string_view frame);
    void take_answer();

    config config_;
    const bool has_end_, has_durable_input_;
    secret_source secrets_{config_};
    broker::destination topics_{host(), "topic", config_.topic.value_or("")};
    send_queue queue_;
    std::optional<connection> connection_;
    frames frames_;
    frame_reader reader_{host(), /*is_strict=*/false};
    frame_writer writer_;
    broker::omissions left_out_{host()};
    std::deque<broker::ticket> unanswered_;
    socket_call last_call_ = socket_call::other;
    int subscriptions_ = 0;
    std::int64_t dropped_ = 0, unheard_ = 0;  // since the last flush
    bool waits_for_room_ = false, has_told_of_waiting_ = false;
    bool has_confirmed_queued_ = false;  // on this connection: a message that the socket may still hold
    bool has_moved_ = false;             // in this turn: a message has entered or left `queue_`
};

}  // namespace mqb::zeromq
