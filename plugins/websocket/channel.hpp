// One WebSocket connection, accepted or dialled, from its handshake to its close.
#pragma once

#include "config.hpp"
#include "net/stream.hpp"

#include <mqb/sdk/message.hpp>
#include <mqb/sdk/metadata_writer.hpp>

namespace mqb::websocket {

struct frame {
    std::string payload;
    bool is_text = true;
    bool is_heartbeat = false;  // queued by the channel itself, so on_written is not called

    // Text, unless the metadata says binary or the payload is not UTF-8.
    static frame of(sdk::message_view message);
};

// What a client has sent to open a connection.
struct handshake {
    std::string path, query, peer;
    sdk::metadata_block headers;  // names in lower case
};

struct refusal {
    int status = 0;
    std::string text, header;  // an optional line, with its CRLF
};

class channel;

class channel_observer {
public:
    virtual std::optional<refusal> on_handshake(channel& of, const handshake& request) = 0;
    virtual void on_open(channel& of) = 0;
    virtual void on_message(channel& of, frame message) = 0;
    // Each send() has been written, in order.
    virtual void on_written(channel& /*of*/) {}
    virtual void on_flushed(channel& /*of*/) {}
    // Once. `needs_operator`: the credentials or a certificate were rejected.
    virtual void on_closed(channel& of, std::string_view why, bool needs_operator) = 0;
    // For an incomplete message. False if the memory budget does not allow it.
    virtual bool change_share(std::size_t before, std::size_t after) noexcept = 0;

protected:
    ~channel_observer() = default;
};

// Threads: that of its loop. The observer and the configuration must outlive its last handler that runs.
class channel {
public:
    virtual ~channel() = default;

    virtual void accept() = 0;
    virtual void dial() = 0;
    virtual void send(frame message) = 0;
    // Calls on_flushed when the other side has read what was written, which its answer to a ping shows.
    virtual void flush() = 0;
    virtual void pause() noexcept = 0;
    virtual void resume() = 0;
    virtual void tick(net::clock::time_point now) = 0;
    // Writes what is queued, and then performs the closing handshake.
    virtual void shut_down() = 0;
    virtual void close(std::string_view why) = 0;
    virtual bool is_open() const noexcept = 0;
    // The code in the other side's close frame, or 0.
    virtual int peer_close_code() const noexcept = 0;

    std::uint64_t id = 0;
};

// `tls` may be null. The socket of a channel that dials is not connected yet.
std::shared_ptr<channel> make_channel(channel_observer& observer, const config& with, net::tcp_socket socket, SSL_CTX* tls);

}  // namespace mqb::websocket
