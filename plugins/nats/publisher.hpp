// publisher: writes to one subject. Confirmations of JetStream and answers come to one inbox, each under the number of its message.
#pragma once

#include "message.hpp"

#include <mqb/sdk/broker/publisher.hpp>

namespace mqb::nats {

class publisher final : public broker::publisher {
public:
    publisher(const sdk::context& made, const config& with) : broker::publisher(made, with), config_(with.in_route(made)) {}
    ~publisher() override { stop(); }
    static sdk::promises promise(const config& with);

private:
    void open() override;
    void close() noexcept override;
    void serve() override;
    pollfd watched() override { return connection_->watched(); }
    bool publish(broker::ticket number, sdk::message_view from) override;
    void flush() override;

    void take_confirmation(broker::ticket number, std::string_view json);
    bool expects_replies() const noexcept { return config_.request_reply || !config_.no_jetstream; }

    const config config_;
    std::optional<connection> connection_;
    broker::omissions left_out_{host()};
    std::deque<message> replies_;
    std::deque<broker::ticket> unconfirmed_;  // in their order, from the first that has no outcome
    broker::pace progress_;
};

}  // namespace mqb::nats
