// One gRPC call, on a client or a server. Messages are serialized Protobuf, without gRPC's prefix.
#pragma once

#include "transport/status.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

namespace mqb::grpc {

// Names are in lower case. The value of a name that ends in `-bin` is in base64.
using header_list = std::vector<std::pair<std::string, std::string>>;

struct transport_options {
    std::size_t max_receive_bytes = 4 << 20;  // of one message, before and after decompression
    std::size_t stream_window = 1 << 20;
    std::size_t connection_window = 4 << 20;
    std::size_t max_concurrent_calls = 256;             // server: for each connection
    std::chrono::milliseconds connect_timeout{10'000};  // until the peer's first SETTINGS frame
    std::chrono::milliseconds keepalive_interval{0};    // sends a PING after this much silence; 0: never
    std::chrono::milliseconds keepalive_timeout{20'000};
    bool sends_gzip = false;  // client; gzip is always accepted

    bool operator==(const transport_options&) const = default;
};

// Each may be empty. They run on the loop, never inside a function of `call` or client::start, and may use any call. They are destroyed
// when the call ends, so they may hold its call_ptr. An exception from on_message ends the call with INTERNAL.
struct call_handlers {
    std::function<void(std::string_view)> on_message;
    std::function<void()> on_half_close;  // server: after the client's last message
    std::function<void()> on_drained;     // queued_bytes() has fallen to zero
    // The last event, unless cancel() or finish() came first. Client: the result, after all messages. Server: the call was aborted.
    std::function<void(const call_status&)> on_close;
};

// The functions do nothing once the call has ended. Releasing the pointer does not end it. Threads: that of its loop.
class call {
public:
    virtual ~call() = default;

    // Copies the message. All that is queued in one iteration of the loop is written together. The caller bounds the queue.
    virtual void send(std::string_view message) = 0;
    virtual std::size_t queued_bytes() const noexcept = 0;
    // Client: ends the request after the queued messages.
    virtual void close_send() = 0;
    // Server: sends the status after the queued messages. No handler runs afterwards.
    virtual void finish(const call_status& status) = 0;
    // Resets the stream. No handler runs afterwards.
    virtual void cancel() = 0;
    // Holds back on_message and the events that follow it. The peer can then send one more stream window.
    virtual void pause() = 0;
    virtual void resume() = 0;
    virtual bool is_open() const noexcept = 0;
};

using call_ptr = std::shared_ptr<call>;

}  // namespace mqb::grpc
