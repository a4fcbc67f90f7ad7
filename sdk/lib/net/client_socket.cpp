#include "net/client_socket.hpp"

#include "net/tls.hpp"

#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

namespace mqb::amqp1 {

stream_socket::stream_socket(const broker::settings& settings, const broker::url& server)
    : address_(server.address()), timeout_ms_(settings.connect_timeout_ms) {
    connect(server);
    if (server.has_tls || settings.tls.is_on()) handshake(settings.tls, server.host);
}

void stream_socket::connect(const broker::url& server) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* first = nullptr;
    if (const int status = ::getaddrinfo(server.host.c_str(), std::to_string(server.port).c_str(), &hints, &first))
        throw sdk::disconnected("cannot connect to ", address_, ": ", ::gai_strerror(status));
    const broker::owned<addrinfo, ::freeaddrinfo> addresses(first);
    int reported = 0;
    for (const addrinfo* address = first; address != nullptr; address = address->ai_next) {
        const int error = connect_to(*address);
        if (error == 0) return;
        if (reported != ECONNREFUSED) reported = error;
    }
    throw sdk::disconnected("cannot connect to ", system_failure(reported).what());
}

// Returns 0 or errno.
int stream_socket::connect_to(const addrinfo& address) {
    descriptor_ = sdk::unique_fd(::socket(address.ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (!descriptor_) return errno;
    const int enabled = 1;
    ::setsockopt(descriptor(), IPPROTO_TCP, TCP_NODELAY, &enabled, sizeof enabled);
    if (::connect(descriptor(), address.ai_addr, address.ai_addrlen) == 0) return 0;
    if (errno != EINPROGRESS) return errno;
    if (!wait_for(POLLOUT)) return ETIMEDOUT;
    int error = 0;
    socklen_t size = sizeof error;
    return ::getsockopt(descriptor(), SOL_SOCKET, SO_ERROR, &error, &size) == 0 ? error : errno;
}

void stream_socket::handshake(const broker::tls_settings& settings, const std::string& host) {
    const net::tls_context context = net::make_client_context({settings.required, settings.accept_invalid_certs, settings.ca_file,
                                                               settings.cert_file, settings.key_file, settings.cert_password});
    tls_.reset(SSL_new(context.get()));
    if (!tls_ || SSL_set_fd(tls_.get(), descriptor()) != 1) throw sdk::disconnected("cannot create a TLS connection");
    SSL_set_mode(tls_.get(), SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    SSL_set_read_ahead(tls_.get(), 0);
    if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(tls_.get()), host.c_str()) != 1) {
        if (SSL_set1_host(tls_.get(), host.c_str()) != 1) throw sdk::bad_config("url: the host name is not valid for TLS");
        SSL_set_tlsext_host_name(tls_.get(), host.c_str());
    }
    ERR_clear_error();
    for (int result = SSL_connect(tls_.get()); result != 1; result = SSL_connect(tls_.get()))
        if (!wait_for(awaited_events(result)))
            throw sdk::disconnected(address_, " did not complete the TLS handshake within connect_timeout_ms");
}

bool stream_socket::wait_for(short events) const {
    pollfd readiness{descriptor(), events, 0};
    return ::poll(&readiness, 1, timeout_ms_) == 1;
}

// What an unfinished TLS call waits for. Throws if it has failed.
short stream_socket::awaited_events(int tls_result) const {
    const int system_error = errno;
    const int kind = SSL_get_error(tls_.get(), tls_result);
    if (kind == SSL_ERROR_WANT_READ) return POLLIN;
    if (kind == SSL_ERROR_WANT_WRITE) return POLLOUT;
    const char* const reason = kind == SSL_ERROR_SSL ? ERR_reason_error_string(ERR_peek_error()) : nullptr;
    ERR_clear_error();
    if (reason == nullptr) throw system_failure(kind == SSL_ERROR_SYSCALL ? system_error : 0);
    std::string text = sdk::join(address_, ": TLS: ", reason);
    const long verdict = SSL_get_verify_result(tls_.get());
    if (verdict != X509_V_OK && SSL_get_verify_mode(tls_.get()) != SSL_VERIFY_NONE)
        text += sdk::join(": ", X509_verify_cert_error_string(verdict));
    throw sdk::failure(broker::is_certificate_error(reason) ? sdk::status::bad_config : sdk::status::disconnected, text);
}

sdk::failure stream_socket::system_failure(int error) const {
    return sdk::disconnected(address_, ": ", error == 0 ? "the server closed the connection" : std::generic_category().message(error));
}

std::size_t stream_socket::transferred(ssize_t result) const {
    if (result > 0) return static_cast<std::size_t>(result);
    if (tls_)
        awaited_events(static_cast<int>(result));
    else if (result == 0 || errno != EAGAIN)
        throw system_failure(result == 0 ? 0 : errno);
    return 0;
}

std::size_t stream_socket::read(std::span<char> buffer) {
    if (tls_) return transferred(SSL_read(tls_.get(), buffer.data(), static_cast<int>(buffer.size())));
    return transferred(::recv(descriptor(), buffer.data(), buffer.size(), 0));
}

std::size_t stream_socket::write(std::string_view bytes) {
    if (tls_) return transferred(SSL_write(tls_.get(), bytes.data(), static_cast<int>(bytes.size())));
    return transferred(::send(descriptor(), bytes.data(), bytes.size(), MSG_NOSIGNAL));
}

}  // namespace mqb::amqp1
