// Subscribes to Pub/Sub channels.
#pragma once

#include "connection.hpp"
#include "plain_config.hpp"

#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/promises.hpp>

#include <variant>

namespace mqb::redis_streams {

// It reads only while the route asks, so a backlog stays in the server's output buffer.
// At most one PING is in flight. Its reply follows all earlier messages, and so ends a drain.
class channel_consumer final : public broker::consumer<std::monostate> {
public:
    channel_consumer(const sdk::context& made, const channel_config& with)
        : broker::consumer<std::monostate>(made), config_(with.in_route(made)), has_patterns_(with.patterns) {}
    ~channel_consumer() override { stop(); }
    static sdk::promises promise(const channel_config& /*with*/) { return sdk::promises().takes(MQB_ACK); }

private:
    void open() override;
    void close() noexcept override;
    void interrupt() noexcept override { cancellation_.interrupt(); }
    void serve() override {}
    pollfd watched() override { return {is_asked() ? server_->socket().descriptor() : -1, POLLIN, 0}; }
    void take(sdk::batch& to, std::vector<std::monostate>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override { return is_caught_up_; }
    bool record(const std::monostate& /*of*/, const sdk::settle_entry& /*entry*/) override { return true; }
    void reply(const std::monostate& /*of*/, sdk::message_view /*question*/, sdk::message_view /*answer*/) override {}
    void give_back(const std::monostate& /*of*/) override {}

    bool poll_message();
    void probe(bool drains);

    config config_;
    const bool has_patterns_;
    support::interrupter cancellation_;
    std::unique_ptr<connection> server_;
    redis_streams::reply next_;  // a message that no batch has taken yet
    broker::arrival head_;
    broker::pace silence_;
    bool awaits_pong_ = false;
    bool is_caught_up_ = false;
};

}  // namespace mqb::redis_streams
