#include "socket.hpp"

#include <netdb.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>
#include <sys/un.h>

namespace mqb::redis_streams {

stream_socket::stream_socket(const server_settings& with, const server& to, support::interrupter& cancellation)
    : name_(to.name()), timeout_ms_(with.connect_timeout_ms), cancellation_(cancellation) {
    if (to.socket_path.empty()) {
        connect_by_name(to);
    } else {
        sockaddr_un address{AF_UNIX, {}};
        if (to.socket_path.size() >= sizeof address.sun_path) throw sdk::bad_config("url: the path of the socket is too long");
        to.socket_path.copy(address.sun_path, to.socket_path.size());
        if (const int error = connect(AF_UNIX, reinterpret_cast<const sockaddr*>(&address), sizeof address)) throw system_failure(error);
    }
    if (to.has_tls || with.tls.is_on()) handshake(with.tls, to.host);
    cancellation_.watch(descriptor());
}

sdk::failure stream_socket::system_failure(int error) const {
    return sdk::disconnected(name_, ": ", error == 0 ? "the server closed the connection" : std::generic_category().message(error));
}

// Returns 0 or errno.
int stream_socket::connect(int family, const sockaddr* address, socklen_t size) {
    descriptor_ = sdk::unique_fd(::socket(family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    int error = descriptor_ && ::connect(descriptor(), address, size) == 0 ? 0 : errno;
    if (error != EINPROGRESS) return error;
    pollfd ready{descriptor(), POLLOUT, 0};
    socklen_t error_size = sizeof error;
    return ::poll(&ready, 1, timeout_ms_) == 1 && ::getsockopt(descriptor(), SOL_SOCKET, SO_ERROR, &error, &error_size) == 0 ? error
                                                                                                                             : ETIMEDOUT;
}

void stream_socket::connect_by_name(const server& to) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* first = nullptr;
    if (const int status = ::getaddrinfo(to.host.c_str(), std::to_string(to.port).c_str(), &hints, &first))
        throw sdk::disconnected(name_, ": ", ::gai_strerror(status));
    const broker::owned<addrinfo, ::freeaddrinfo> addresses(first);
    int reported = 0;
    for (const addrinfo* one = first; one != nullptr; one = one->ai_next) {
        const int error = connect(one->ai_family, one->ai_addr, one->ai_addrlen), on = 1;
        if (error == 0) return void(::setsockopt(descriptor(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on));
        if (reported != ECONNREFUSED) reported = error;
    }
    throw system_failure(reported);
}

void stream_socket::handshake(const broker::tls_settings& with, const std::string& host) {
    const net::tls_context context = net::make_client_context(
        {with.required, with.accept_invalid_certs, with.ca_file, with.cert_file, with.key_file, with.cert_password});
    tls_.reset(SSL_new(context.get()));
    if (!tls_ || SSL_set_fd(tls_.get(), descriptor()) != 1) throw sdk::retry_later("cannot create a TLS connection");
    if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(tls_.get()), host.c_str()) != 1) {
        SSL_set1_host(tls_.get(), host.c_str());
        SSL_set_tlsext_host_name(tls_.get(), host.c_str());
    }
    ERR_clear_error();
    for (int result = 0; (result = SSL_connect(tls_.get())) != 1;) wait(events_for(result));
}

// What an unfinished TLS call waits for. Throws if it has failed.
short stream_socket::events_for(int tls_result) const {
    const int system_error = errno, kind = SSL_get_error(tls_.get(), tls_result);
    if (kind == SSL_ERROR_WANT_READ || kind == SSL_ERROR_WANT_WRITE) return kind == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT;
    const char* const reason = kind == SSL_ERROR_SSL ? ERR_reason_error_string(ERR_peek_error()) : nullptr;
    ERR_clear_error();
    if (reason == nullptr) throw system_failure(kind == SSL_ERROR_SYSCALL ? system_error : 0);
    const long verdict = SSL_get_verify_mode(tls_.get()) == SSL_VERIFY_NONE ? X509_V_OK : SSL_get_verify_result(tls_.get());
    const std::string text =
        sdk::join(name_, ": TLS: ", reason, verdict != X509_V_OK ? sdk::join(": ", X509_verify_cert_error_string(verdict)) : "");
    throw sdk::failure(broker::is_certificate_error(reason) ? sdk::status::bad_config : sdk::status::disconnected, text);
}

void stream_socket::wait(short events) {
    cancellation_.begin_call();
    pollfd ready{descriptor(), events, 0};
    if (::poll(&ready, 1, timeout_ms_) == 0) throw timed_out();
}

void stream_socket::write(std::string_view bytes) {
    while (!bytes.empty()) {
        const int size = static_cast<int>(std::min<std::size_t>(bytes.size(), 1 << 20));
        const ssize_t written =
            tls_ ? SSL_write(tls_.get(), bytes.data(), size) : ::send(descriptor(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
        if (written > 0)
            bytes.remove_prefix(static_cast<std::size_t>(written));
        else if (tls_ || errno == EAGAIN)
            wait(tls_ ? events_for(static_cast<int>(written)) : short{POLLOUT});
        else
            throw system_failure(errno);
    }
}

std::size_t stream_socket::write_some(std::string_view bytes) {
    if (tls_) {
        write(bytes);
        return bytes.size();
    }
    const ssize_t written = ::send(descriptor(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (written < 0 && errno != EAGAIN) throw system_failure(errno);
    return written < 0 ? 0 : static_cast<std::size_t>(written);
}

std::size_t stream_socket::read(std::span<char> to) {
    const ssize_t size =
        tls_ ? SSL_read(tls_.get(), to.data(), static_cast<int>(to.size())) : ::recv(descriptor(), to.data(), to.size(), 0);
    if (size > 0) return static_cast<std::size_t>(size);
    if (tls_) return events_for(static_cast<int>(size)), 0;
    if (size < 0 && errno == EAGAIN) return 0;
    throw system_failure(size == 0 ? 0 : errno);
}

}  // namespace mqb::redis_streams
