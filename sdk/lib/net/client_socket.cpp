#include "net/client_socket.hpp"

#include "net/tls.hpp"

#include <mqb/sdk/broker/tls_advice.hpp>

#include <netdb.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>
#include <poll.h>
#include <sys/un.h>

#include <climits>

namespace mqb::net {

void client_socket::connect(const std::string& host, std::uint16_t port) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* first = nullptr;
    if (const int status = ::getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &first))
        throw sdk::disconnected("cannot connect to ", name_, ": ", ::gai_strerror(status));
    const sdk::broker::owned<addrinfo, ::freeaddrinfo> addresses(first);
    int reported = 0;
    for (const addrinfo* address = first; address != nullptr; address = address->ai_next) {
        const int error = connect_to(address->ai_family, address->ai_addr, address->ai_addrlen);
        if (error == 0) {
            const int enabled = 1;
            ::setsockopt(descriptor(), IPPROTO_TCP, TCP_NODELAY, &enabled, sizeof enabled);
            return;
        }
        if (reported != ECONNREFUSED) reported = error;
    }
    throw connect_failure(reported);
}

void client_socket::connect_unix(const std::string& path) {
    sockaddr_un address{AF_UNIX, {}};
    if (path.size() >= sizeof address.sun_path) throw sdk::bad_config("url: the path of the socket is too long");
    path.copy(address.sun_path, path.size());
    if (const int error = connect_to(AF_UNIX, reinterpret_cast<const sockaddr*>(&address), sizeof address)) throw connect_failure(error);
}

// Returns 0 or errno.
int client_socket::connect_to(int family, const sockaddr* address, socklen_t size) {
    descriptor_ = sdk::unique_fd(::socket(family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (!descriptor_) return errno;
    if (::connect(descriptor(), address, size) == 0) return 0;
    if (errno != EINPROGRESS) return errno;
    if (!wait_for(POLLOUT)) return ETIMEDOUT;
    int error = 0;
    socklen_t error_size = sizeof error;
    return ::getsockopt(descriptor(), SOL_SOCKET, SO_ERROR, &error, &error_size) == 0 ? error : errno;
}

void client_socket::start_tls(const sdk::broker::tls_settings& settings, const std::string& host, std::string_view plain_scheme) {
    const tls_context context = make_client_context({settings.required, settings.accept_invalid_certs, settings.ca_file, settings.cert_file,
                                                     settings.key_file, settings.cert_password});
    tls_.reset(SSL_new(context.get()));
    if (!tls_ || SSL_set_fd(tls_.get(), descriptor()) != 1) throw sdk::disconnected("cannot create a TLS connection");
    SSL_set_mode(tls_.get(), SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    SSL_set_read_ahead(tls_.get(), 0);
    if (!expect_server(tls_.get(), host)) throw sdk::bad_config("url: the host name is not valid for TLS");
    ERR_clear_error();
    const std::string advice = sdk::broker::plain_scheme_advice(plain_scheme);
    for (int result = SSL_connect(tls_.get()); result != 1; result = SSL_connect(tls_.get())) {
        short events = 0;
        try {
            events = events_of_tls(result);
        } catch (const sdk::failure& failed) {
            if (!sdk::broker::suggests_plain_port(failed.what())) throw;
            throw sdk::disconnected(failed.what(), advice);
        }
        if (!wait_for(events)) throw sdk::disconnected(name_, " did not complete the TLS handshake within connect_timeout", advice);
    }
}

void client_socket::adopt(sdk::unique_fd accepted, SSL_CTX* context) {
    descriptor_ = std::move(accepted);
    if (context == nullptr) return;
    tls_.reset(SSL_new(context));
    if (!tls_ || SSL_set_fd(tls_.get(), descriptor()) != 1) throw sdk::disconnected("cannot create a TLS connection");
    SSL_set_accept_state(tls_.get());
    // A sender that closes with an unread ticket would reset the connection, and lose its last data.
    SSL_set_num_tickets(tls_.get(), 0);
}

void client_socket::shut_down() noexcept {
    if (tls_) SSL_shutdown(tls_.get());
    ERR_clear_error();
    ::shutdown(descriptor(), SHUT_WR);
}

bool client_socket::wait_for(short events) const {
    pollfd readiness{descriptor(), events, 0};
    return ::poll(&readiness, 1, timeout_ms_) == 1;
}

// What an unfinished TLS call waits for. Throws if it has failed.
short client_socket::events_of_tls(int result) const {
    const int system_error = errno;
    const int kind = SSL_get_error(tls_.get(), result);
    if (kind == SSL_ERROR_WANT_READ) return POLLIN;
    if (kind == SSL_ERROR_WANT_WRITE) return POLLOUT;
    const char* const reason = kind == SSL_ERROR_SSL ? ERR_reason_error_string(ERR_peek_error()) : nullptr;
    ERR_clear_error();
    if (reason == nullptr) throw system_failure(kind == SSL_ERROR_SYSCALL ? system_error : 0);
    std::string text = sdk::join(name_, ": TLS: ", reason);
    const long verdict = SSL_get_verify_result(tls_.get());
    if (verdict != X509_V_OK && SSL_get_verify_mode(tls_.get()) != SSL_VERIFY_NONE)
        text += sdk::join(": ", X509_verify_cert_error_string(verdict));
    throw sdk::failure(sdk::broker::is_certificate_error(reason) ? sdk::status::bad_config : sdk::status::disconnected, text);
}

sdk::failure client_socket::connect_failure(int error) const {
    return sdk::disconnected("cannot connect to ", name_, ": ", std::generic_category().message(error));
}

sdk::failure client_socket::system_failure(int error) const {
    return sdk::disconnected(name_, ": ", error == 0 ? "the server closed the connection" : std::generic_category().message(error));
}

std::size_t client_socket::transferred(ssize_t result, short plain_events) {
    if (result > 0) return static_cast<std::size_t>(result);
    has_ended_ = result == 0 && (!tls_ || SSL_get_error(tls_.get(), 0) == SSL_ERROR_ZERO_RETURN);
    if (!tls_ && (result == 0 || errno != EAGAIN)) throw system_failure(result == 0 ? 0 : errno);
    awaited_events_ = tls_ ? events_of_tls(static_cast<int>(result)) : plain_events;
    return 0;
}

std::size_t client_socket::read(std::span<char> buffer) {
    if (tls_) return transferred(SSL_read(tls_.get(), buffer.data(), static_cast<int>(buffer.size())), POLLIN);
    return transferred(::recv(descriptor(), buffer.data(), buffer.size(), 0), POLLIN);
}

std::size_t client_socket::write(std::string_view bytes) {
    if (tls_)
        return transferred(SSL_write(tls_.get(), bytes.data(), static_cast<int>(std::min<std::size_t>(bytes.size(), INT_MAX))), POLLOUT);
    return transferred(::send(descriptor(), bytes.data(), bytes.size(), MSG_NOSIGNAL), POLLOUT);
}

}  // namespace mqb::net
