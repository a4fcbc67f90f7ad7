// consumer: subscribes to one filter. It reads one batch, and lets the session write its acknowledgements only when all of it is settled.
#pragma once

#include "client_id.hpp"
#include "session.hpp"

#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::mqtt {

// The session has the acknowledgement.
struct receipt {};

class consumer final : public broker::consumer<receipt> {
public:
    consumer(const sdk::context& made, const config& with)
        : broker::consumer<receipt>(made), config_(with.in_route(made)), id_(made, config_) {}
    ~consumer() override { stop(); }
    static sdk::promises promise(const config& with);

private:
    void open() override;
    void close() noexcept override;
    void serve() override;
    pollfd watched() override { return session_->watched(is_asked() && may_read(), may_write()); }
    void take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;
    bool record(const receipt&, const sdk::settle_entry&) override { return --unsettled_, true; }
    void reply(const receipt&, sdk::message_view question, sdk::message_view answer) override;
    void give_back(const receipt&) override { --unsettled_, is_given_back_ = true; }
    void flush() override;

    bool may_write() const noexcept { return unsettled_ == 0 && session_->messages.empty() && !is_given_back_; }
    // Not while a packet is half written: a ping would stand in the middle of it.
    bool may_read() const noexcept { return !may_write() || !session_->has_unwritten(); }

    const config config_;
    client_id id_;
    broker::omissions left_out_{host()};
    std::optional<session> session_;
    std::uint32_t unsettled_ = 0, unacknowledged_ = 0;  // the latter: given since the last write
    bool is_given_back_ = false, has_asked_for_end_ = false;
    broker::pace quiet_;
};

}  // namespace mqb::mqtt
