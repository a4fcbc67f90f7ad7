// The socket of a connection, with blocking writes that a timeout or a cancellation ends. hiredis 0.14 lacks TLS.
#pragma once

#include "config.hpp"
#include "net/client_socket.hpp"
#include "support/interrupter.hpp"

#include <poll.h>
#include <span>

namespace mqb::redis_streams {

// Threads: one. Errors: disconnected; bad_config for a certificate problem.
class stream_socket {
public:
    // `cancellation` must outlive it.
    stream_socket(const server_settings& with, const server& to, support::interrupter& cancellation);
    stream_socket(const stream_socket&) = delete;
    ~stream_socket() { cancellation_.forget(); }

    int descriptor() const noexcept { return socket_.descriptor(); }
    void write(std::string_view bytes);
    // Returns how much it has written. It waits only with TLS, which cannot abandon a record.
    std::size_t write_some(std::string_view bytes);
    bool has_tls() const noexcept { return socket_.has_tls(); }
    // Does not wait. 0: nothing has arrived.
    std::size_t read(std::span<char> to) { return socket_.read(to); }
    // Throws after the timeout.
    void wait(short events);
    void set_timeout(int milliseconds) noexcept { timeout_ms_ = milliseconds; }
    std::chrono::milliseconds timeout() const noexcept { return std::chrono::milliseconds(timeout_ms_); }
    sdk::failure timed_out() const { return sdk::disconnected(socket_.name(), " did not respond within ", timeout_ms_, " ms"); }

private:
    net::client_socket socket_;
    int timeout_ms_;
    support::interrupter& cancellation_;
};

}  // namespace mqb::redis_streams
