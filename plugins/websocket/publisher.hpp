// The output: a client that sends each message as a WebSocket message.
#pragma once

#include "hub.hpp"

#include <mqb/sdk/promises.hpp>
#include <mqb/sdk/publisher.hpp>

namespace mqb::websocket {

// A send proceeds in groups: it writes the messages from `confirmed_` to `group_end_`, and then waits for the pong that shows that the
// server has read them. confirmed_ <= next_ <= group_end_ always holds. A message forms a group alone if it is larger than any that the
// server has read. A close frame that rejects a message then identifies it. After any other break, the host searches the group.
//
// Threads: the public functions hand their work to the loop, which owns the private state.
class publisher final : public sdk::publisher, public hub {
public:
    publisher(const sdk::context& made, const config& with) : sdk::publisher(made), hub(made, with, false) {}
    ~publisher() override { stop(); }
    // A pong does not show that the application has processed a message.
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
    void fail_flush();
    // Includes the message that is being written.
    std::uint32_t end_of_written() const noexcept { return std::min(next_ + 1, group_end_); }
    void start_group();
    std::uint32_t end_of_group() noexcept;
    void send_next();
    void confirm_group();
    void decide_broken_group(int close_code, std::string_view why);
    void end_send(sdk::status answer, std::string_view why);

    std::uint64_t connection_ = 0;
    bool has_unconfirmed_ = false;  // without wait_for_pong: messages count as delivered, but the server may not have read them
    bool awaits_pong_ = false;
    std::uint32_t confirmed_ = 0, group_end_ = 0;
    std::size_t largest_confirmed_ = 0;
    bool has_delivered_ = false;  // on this connection
    std::string lost_because_;
    sdk::operation<sdk::send_call> sending_;
    std::uint32_t next_ = 0;        // the message of that send that is being written
    std::size_t other_writes_ = 0;  // ahead of it: greetings, and a message whose send was cancelled
    std::int64_t discarded_ = 0;    // not yet reported
};

}  // namespace mqb::websocket
