// A non-blocking TCP socket with optional TLS. Proton's own TLS layer does not verify IP addresses in certificates.
#pragma once

#include <mqb/sdk/broker/endpoint.hpp>
#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/broker/url.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <netdb.h>
#include <openssl/ssl.h>

namespace mqb::amqp1 {

namespace broker = sdk::broker;

// Threads: one. Errors: disconnected, or bad_config for a certificate problem.
class stream_socket {
public:
    // Connects. Each step may take connect_timeout_ms.
    stream_socket(const broker::settings& settings, const broker::url& server);

    int descriptor() const noexcept { return descriptor_.get(); }
    // Both return the number of bytes, which is 0 if the call would block.
    std::size_t read(std::span<char> buffer);
    std::size_t write(std::string_view bytes);
    // Whether read() has bytes that polling does not show.
    bool has_buffered_input() const noexcept { return tls_ && SSL_pending(tls_.get()) > 0; }

private:
    void connect(const broker::url& server);
    int connect_to(const addrinfo& address);
    void handshake(const broker::tls_settings& settings, const std::string& host);
    bool wait_for(short events) const;
    short awaited_events(int tls_result) const;
    std::size_t transferred(ssize_t result) const;
    sdk::failure system_failure(int error) const;

    const std::string address_;
    const int timeout_ms_;
    sdk::unique_fd descriptor_;
    broker::owned<SSL, SSL_free> tls_;
};

}  // namespace mqb::amqp1
