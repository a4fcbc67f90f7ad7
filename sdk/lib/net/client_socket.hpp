// A non-blocking TCP or Unix socket with optional TLS, for client libraries that have no TLS or do not verify IP addresses.
#pragma once

#include <mqb/sdk/broker/endpoint.hpp>
#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <openssl/ssl.h>
#include <sys/socket.h>

#include <span>

namespace mqb::net {

// It is connected once, and can then start TLS. Threads: one. Errors: disconnected, or bad_config for a certificate problem.
class client_socket {
public:
    // Errors begin with `name`. Each step of connecting may take `timeout_ms`.
    client_socket(std::string name, int timeout_ms) : name_(std::move(name)), timeout_ms_(timeout_ms) {}

    void connect(const std::string& host, std::uint16_t port);
    void connect_unix(const std::string& path);
    // Errors advise `plain_scheme` if the port seems to have no TLS.
    void start_tls(const sdk::broker::tls_settings& settings, const std::string& host, std::string_view plain_scheme = "tcp");
    // Instead of connecting: takes an accepted, non-blocking socket. With a context, read() does the server's TLS handshake.
    void adopt(sdk::unique_fd accepted, SSL_CTX* context);
    // Tells the other side that nothing more is written.
    void shut_down() noexcept;
    // After read() has thrown: whether the other side has ended its data in an orderly way.
    bool has_ended() const noexcept { return has_ended_; }

    const std::string& name() const noexcept { return name_; }
    int descriptor() const noexcept { return descriptor_.get(); }
    bool has_tls() const noexcept { return tls_ != nullptr; }

    // Both return the number of bytes, which is 0 if the call would block. With TLS, the next write must then begin with the same bytes.
    std::size_t read(std::span<char> buffer);
    std::size_t write(std::string_view bytes);
    // What to poll for after one of them has returned 0.
    short awaited_events() const noexcept { return awaited_events_; }
    // Whether read() has bytes that polling does not show.
    bool has_buffered_input() const noexcept { return tls_ && SSL_pending(tls_.get()) > 0; }

private:
    int connect_to(int family, const sockaddr* address, socklen_t size);
    bool wait_for(short events) const;
    short events_of_tls(int result) const;
    std::size_t transferred(ssize_t result, short plain_events);
    sdk::failure connect_failure(int error) const;
    sdk::failure system_failure(int error) const;

    const std::string name_;
    const int timeout_ms_;
    sdk::unique_fd descriptor_;
    sdk::broker::owned<SSL, SSL_free> tls_;
    short awaited_events_ = 0;
    bool has_ended_ = false;
};

}  // namespace mqb::net
