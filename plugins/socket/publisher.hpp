// The output: writes each message as a record of a connection, or as a datagram.
#pragma once

#include "formats/record_writer.hpp"
#include "opening.hpp"

#include <mqb/sdk/broker/publisher.hpp>

namespace mqb::sockets {

// A message is confirmed when the kernel has sent its last byte, because closing a TCP socket can discard the rest.
// A new connection starts with an empty buffer, and so with a whole record.
class publisher final : public sdk::broker::publisher {
public:
    publisher(const sdk::context& made, const config& settings);
    ~publisher() override { stop(); }
    static sdk::promises promise(const config& settings);

private:
    struct buffered_record {
        sdk::broker::ticket number;
        std::size_t end;  // in all bytes of the connection
    };
    static constexpr std::size_t buffer_bytes = 256 << 10;

    void open() override;
    void close() noexcept override;
    void serve() override;
    pollfd watched() override;
    sdk::broker::clock::time_point next_idle_turn() noexcept override { return sdk::broker::clock::time_point::max(); }
    bool publish(sdk::broker::ticket number, sdk::message_view message) override;
    void flush() override;

    void append_record(sdk::message_view message);
    bool send_datagram(sdk::broker::ticket number, sdk::message_view message);
    void write_buffer();
    void confirm_sent();
    void discard_input();
    void linger() noexcept;

    const config config_;
    formats::record_writer writer_;
    std::unique_ptr<net::client_socket> stream_;
    sdk::unique_fd datagrams_;
    formats::text_buffer buffer_;
    std::size_t buffer_start_ = 0;  // in all bytes of the connection
    std::size_t written_ = 0;       // of the buffer
    std::deque<buffered_record> records_;
    bool needs_room_ = false, has_input_ = false;
};

}  // namespace mqb::sockets
