// The input: each WebSocket message becomes a message of the route, and replies return on its connection.
#pragma once

#include "hub.hpp"
#include "net/inbox.hpp"

#include <mqb/sdk/consumer.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::websocket {

// Threads: the public functions use only the queue. The loop owns the rest.
class consumer final : public sdk::consumer, public hub {
public:
    consumer(const sdk::context& made, const config& with);
    ~consumer() override;
    static sdk::promises promise(const config& with);

    sdk::status receive(sdk::receive_call& call) { return queue_.receive(call); }
    void settle(sdk::settle_call& call);
    sdk::status control(sdk::control_call& call);
    void cancel(std::uint64_t operation);

private:
    struct receipt {
        std::uint64_t connection;
        std::uint64_t number;  // in the order of the queue, from 1; 0 if the message is not in unsettled_
    };
    using queue = net::inbox<receipt>;
    struct unsettled_message {
        std::uint64_t connection;
        sdk::message_id id;
    };
    struct sender {
        sdk::metadata_block metadata;
        std::string first_id;  // from the handshake; may be empty
        std::uint64_t count = 0;
        std::size_t tracked = 0;  // entries of unsettled_
    };

    void on_joined(channel& one, const handshake& request) override;
    void on_left(channel& one, std::string_view why) override;
    void on_tick(net::clock::time_point now) override;
    void on_message(channel& of, frame message) override;
    std::size_t queued_bytes() const noexcept override { return queue_.bytes(); }
    void add_header(sdk::metadata_block& metadata, std::string_view name, std::string_view value);
    void report_departures();
    void forget(std::uint64_t number);
    void pause(channel& one);
    void resume_paused();
    bool is_full() const noexcept;

    queue queue_;
    const std::uint64_t max_queued_bytes_;
    std::unordered_map<std::uint64_t, sender> senders_;
    std::map<std::uint64_t, unsettled_message> unsettled_;  // by number; only a few of each connection, as a caller that waits has
    std::uint64_t last_number_ = 0;
    bool has_departures_ = false, has_warned_of_credential_ = false;
    std::deque<std::uint64_t> paused_;
    std::atomic<bool> has_paused_{false};
    bool is_stopping_ = false, has_warned_of_stop_ = false, had_message_ = true;
    std::int64_t dropped_replies_ = 0;  // not yet reported
    net::clock::time_point last_message_;
};

}  // namespace mqb::websocket
