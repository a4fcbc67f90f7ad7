// Reads and writes the socket of a nats.c connection on the calling thread, in place of the library's threads and ping timer.
#pragma once

#include "config.hpp"

#include <mqb/sdk/broker/endpoint.hpp>

namespace mqb::nats {

// Not for TLS, where nats.c waits for the rest of a record. The library owns the socket, and closes it when the connection fails.
// Threads: one at a time. Errors: the connection's status shows them.
class socket_driver {
public:
    // Later releases leave closing the socket to the event loop.
    static constexpr bool is_supported = NATS_VERSION_NUMBER < 0x030900;

    static natsStatus prepare(natsOptions* options);
    // The socket of the last connection that this thread has opened with prepared options.
    static int attached_socket() noexcept;

    socket_driver(natsConnection* handle, int socket) : handle_(handle), socket_(socket) {}

    pollfd watched() const noexcept;
    // Neither waits. read() returns false if nothing has arrived.
    bool read() noexcept;
    void write() noexcept;
    // Writes, and reads what arrives first. Returns false if the deadline has passed or the connection is closed.
    bool exchange(broker::clock::time_point deadline) noexcept;
    // Call it after read(). Pings a silent server, and returns false if that stays silent.
    bool keep_alive() noexcept;
    broker::clock::time_point next_keep_alive() const noexcept { return silence_.due_at(has_pinged_ ? pong_timeout : ping_delay); }
    // Runs a function of the library that waits for the server, while a second thread drives the socket.
    natsStatus await(const std::function<natsStatus()>& call);

private:
    static constexpr std::chrono::seconds ping_delay{10}, pong_timeout{5};

    void drive_until(const std::atomic<bool>& is_done, const broker::doorbell& bell) noexcept;

    natsConnection* const handle_;
    const int socket_;
    broker::pace silence_;  // since the last read or ping
    bool has_pinged_ = false;
};

}  // namespace mqb::nats
