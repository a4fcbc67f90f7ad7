// The output: a client that sends each message as a WebSocket message.
#pragma once

#include "hub.hpp"

#include <mqb/sdk/promises.hpp>
#include <mqb/sdk/publisher.hpp>

namespace mqb::websocket {

// Threads: the public functions hand their work to the loop, which owns the private state.
class publisher final : public sdk::publisher, public hub {
public:
    publisher(const sdk::context& made, const config& with) : sdk::publisher(made), hub(made.host(), with, false) {}
    ~publisher() override { stop(); }
    // The protocol has no confirmations.
    static sdk::promises promise(const config& /*with*/) { return sdk::promises().unconfirmed().ordered(); }

    sdk::status send(sdk::send_call& call);
    void cancel(std::uint64_t operation);

private:
    void on_joined(channel& one, const handshake& request) override;
    void on_left(channel& one, std::string_view why) override;
    void on_tick(net::clock::time_point now) override;
    void on_message(channel& /*of*/, frame /*message*/) override { ++discarded_; }
    void on_written(channel& of) override;
    void on_flushed(channel& of) override;
    void flush();
    void send_next();
    void end_send(sdk::status answer, std::string_view why);

    std::uint64_t connection_ = 0;
    bool has_unconfirmed_ = false;
    std::string lost_because_;
    sdk::operation<sdk::send_call> sending_;
    std::uint32_t next_ = 0;        // the message of that send that is being written
    std::size_t other_writes_ = 0;  // ahead of it: greetings, and a message whose send was cancelled
    std::int64_t discarded_ = 0;    // not yet reported
};

}  // namespace mqb::websocket
