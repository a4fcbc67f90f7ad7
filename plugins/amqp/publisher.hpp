// publisher: publishes with confirms, as mandatory; answers come by direct reply-to.
#pragma once

#include "direct_reply.hpp"
#include "topology.hpp"

#include <mqb/sdk/broker/publisher.hpp>

namespace mqb::amqp {

class publisher final : public broker::publisher {
public:
    publisher(const sdk::context& made, const config& with)
        : broker::publisher(made, with), config_(with.in_route(made)), topology_(connection_, config_, made) {
        order_on_request(made, promise(with));
    }
    ~publisher() override { stop(); }
    static sdk::promises promise(const config& with);

private:
    void open() override;
    void close() noexcept override;
    void serve() override;
    broker::clock::time_point next_idle_turn() noexcept override {
        return std::min(connection_.next_heartbeat(), requesters_.next_heartbeat());
    }
    void try_permissions() override;
    pollfd watched() override { return {connection_.socket(), static_cast<short>(waits_for_room_ ? POLLIN | POLLOUT : POLLIN), 0}; }
    void interrupt() noexcept override {
        connection_.interrupt();
        requesters_.interrupt();
    }
    bool can_run_inline(broker::inline_call) noexcept override {
        return !is_templated() && connection_.can_write_at_once(max_inline_bytes);
    }
    bool publish(broker::ticket number, sdk::message_view message) override;
    void flush() override { connection_.flush(); }

    struct unconfirmed {
        broker::ticket number;
        std::size_t destination;  // its hash, if a template computes it
    };

    bool is_templated() const noexcept { return exchanges_.is_templated() || keys_.is_templated(); }
    bool prepare(const std::string& exchange, const std::string& key, sdk::message_view message);
    bool has_room();
    void take_confirm(const incoming& confirm);
    void take_nack(broker::ticket number);
    void take_returned(const incoming& returned);

    config config_;
    connection connection_{host(), config_};
    requester_probe requesters_{host(), config_, connection_};
    topology topology_;
    broker::destination exchanges_{host(), "exchange", config_.exchange};
    broker::destination keys_{host(), config_.routing_key ? "routing_key" : "queue", config_.routing_key.value_or(config_.queue)};
    broker::destination_cache<bool> prepared_{config_.max_destinations};  // exchanges or queues
    broker::pace turn_;
    bool is_inspected_ = false;
    std::map<std::uint64_t, unconfirmed> unconfirmed_;  // by the numbers of this channel
    std::uint64_t published_ = 0;
    std::size_t unchecked_bytes_ = 0;  // since the socket was seen to have room
    bool waits_for_room_ = false;
};

}  // namespace mqb::amqp
