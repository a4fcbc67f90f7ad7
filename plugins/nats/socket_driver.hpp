// Reads and writes the socket of a nats.c connection on the calling thread, in place of the library's reader and flusher threads.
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
    // Runs a function of the library that waits for the server, while a second thread drives the socket.
    natsStatus await(const std::function<natsStatus()>& call);

private:
    void drive_until(const std::atomic<bool>& is_done) noexcept;

    natsConnection* const handle_;
    const int socket_;
    broker::doorbell bell_;
};

}  // namespace mqb::nats
