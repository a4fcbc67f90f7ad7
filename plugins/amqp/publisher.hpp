// publisher: publishes with confirms, as mandatory; answers come by direct reply-to.
#pragma once

#include "connection.hpp"

#include <mqb/sdk/broker/publisher.hpp>

namespace mqb::amqp {

class publisher final : public broker::publisher {
public:
    publisher(const sdk::context& made, const config& with) : broker::publisher(made, with), config_(with.in_route(made)) {}
    ~publisher() override { stop(); }

private:
    void open() override;
    void close() noexcept override;
    void serve() override;
    void try_permissions() override;
    pollfd watched() override { return {connection_.socket(), static_cast<short>(waits_for_room_ ? POLLIN | POLLOUT : POLLIN), 0}; }
    void interrupt() noexcept override { connection_.interrupt(); }
    bool publish(broker::ticket number, sdk::message_view message) override;
    void flush() override { connection_.flush(); }

    bool has_room();
    void take_confirm(const incoming& confirm);
    void take_returned(const incoming& returned);

    const config config_;
    connection connection_{host(), config_};
    std::map<std::uint64_t, broker::ticket> unconfirmed_;  // by the numbers of this channel
    std::uint64_t published_ = 0;
    std::size_t unchecked_bytes_ = 0;  // since the socket was seen to have room
    bool waits_for_room_ = false;
};

}  // namespace mqb::amqp
