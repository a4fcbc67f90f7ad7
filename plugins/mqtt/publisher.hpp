// publisher: publishes to one topic. A message is done with its PUBACK or PUBCOMP; with QoS 0 when it is written.
#pragma once

#include "client_id.hpp"
#include "session.hpp"

#include <mqb/sdk/broker/publisher.hpp>

namespace mqb::mqtt {

class publisher final : public broker::publisher {
public:
    publisher(const sdk::context& made, const config& with)
        : broker::publisher(made, with), config_(with.in_route(made)), id_(made, config_) {}
    ~publisher() override { stop(); }
    static sdk::promises promise(const config& with);

private:
    void open() override;
    void close() noexcept override;
    void serve() override;
    pollfd watched() override { return session_->watched(true, true); }
    bool publish(broker::ticket number, sdk::message_view message) override;
    void flush() override;

    void take_all();
    void take_confirmation(broker::ticket number, int reason);

    const config config_;
    const std::string reply_topic_ = config_.request_reply ? config_.reply_topic.value_or("mqbridge/replies/" + name()) : "";
    client_id id_;
    broker::omissions left_out_{host()};
    std::optional<session> session_;
    std::map<int, broker::ticket> unconfirmed_;  // by packet
    bool has_told_of_nobody_ = false;
};

}  // namespace mqb::mqtt
