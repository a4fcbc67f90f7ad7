// A TCP or Unix socket with optional TLS, which hiredis 0.14 lacks.
#pragma once

#include "config.hpp"
#include "net/tls.hpp"
#include "support/interrupter.hpp"

#include <openssl/ssl.h>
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

    int descriptor() const noexcept { return descriptor_.get(); }
    void write(std::string_view bytes);
    // Returns how much it has written. It waits only with TLS, which cannot abandon a record.
    std::size_t write_some(std::string_view bytes);
    bool has_tls() const noexcept { return tls_ != nullptr; }
    // Does not wait. 0: nothing has arrived.
    std::size_t read(std::span<char> to);
    // Throws after the timeout.
    void wait(short events);
    void set_timeout(int milliseconds) noexcept { timeout_ms_ = milliseconds; }
    std::chrono::milliseconds timeout() const noexcept { return std::chrono::milliseconds(timeout_ms_); }
    sdk::failure timed_out() const { return sdk::disconnected(name_, " did not respond within ", timeout_ms_, " ms"); }

private:
    int connect(int family, const sockaddr* address, socklen_t size);
    void connect_by_name(const server& to);
    void handshake(const broker::tls_settings& with, const std::string& host);
    short events_for(int tls_result) const;
    sdk::failure system_failure(int error) const;

    const std::string name_;
    int timeout_ms_;
    support::interrupter& cancellation_;
    sdk::unique_fd descriptor_;
    broker::owned<SSL, SSL_free> tls_;
};

}  // namespace mqb::redis_streams
