#include "opening.hpp"

#include <mqb/sdk/broker/security.hpp>

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/stat.h>
#include <sys/un.h>

namespace mqb::sockets {
namespace {

void set_socket_option(int descriptor, int level, int name, int value) { ::setsockopt(descriptor, level, name, &value, sizeof value); }

// Returns 0 or errno.
int open_at(sdk::unique_fd& opened, int type, bool binds, const sockaddr* address, socklen_t size) {
    opened = sdk::unique_fd(::socket(address->sa_family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (!opened) return errno;
    if (!binds) return ::connect(opened.get(), address, size) == 0 ? 0 : errno;
    if (type == SOCK_STREAM)
        set_socket_option(opened.get(), SOL_SOCKET, SO_REUSEADDR, 1);
    else
        set_socket_option(opened.get(), SOL_SOCKET, SO_RCVBUF, 8 << 20);
    if (::bind(opened.get(), address, size) != 0) return errno;
    return 0;
}

// A listener replaces only a socket file on which nobody listens.
int open_unix(sdk::unique_fd& opened, int type, bool binds, const std::string& path) {
    sockaddr_un local{AF_UNIX, {}};
    path.copy(local.sun_path, sizeof local.sun_path - 1);
    const auto* const address = reinterpret_cast<const sockaddr*>(&local);
    struct stat existing {};
    const bool is_taken = binds && ::lstat(path.c_str(), &existing) == 0 && S_ISSOCK(existing.st_mode);
    if (is_taken && open_at(opened, type, false, address, sizeof local) == ECONNREFUSED) ::unlink(path.c_str());
    return open_at(opened, type, binds, address, sizeof local);
}

int open_internet(sdk::unique_fd& opened, int type, bool binds, const socket_address& place) {
    addrinfo hints{};
    hints.ai_socktype = type;
    addrinfo* first = nullptr;
    if (const int status = ::getaddrinfo(place.host.c_str(), std::to_string(place.port).c_str(), &hints, &first))
        throw sdk::disconnected(place.host, ": ", ::gai_strerror(status));
    const sdk::broker::owned<addrinfo, ::freeaddrinfo> addresses(first);
    int error = EADDRNOTAVAIL;
    for (const addrinfo* entry = first; entry != nullptr && error != 0 && error != EADDRINUSE; entry = entry->ai_next)
        error = open_at(opened, type, binds, entry->ai_addr, entry->ai_addrlen);
    return error;
}

}  // namespace

sdk::unique_fd open_socket(const config& settings) {
    const socket_address place = settings.address();
    const int type = place.has_datagrams ? SOCK_DGRAM : SOCK_STREAM;
    sdk::unique_fd opened;
    int error = place.path.empty() ? open_internet(opened, type, settings.bind, place) : open_unix(opened, type, settings.bind, place.path);
    // A check only binds, because the kernel would accept the data of waiting senders.
    const bool listens = settings.bind && type == SOCK_STREAM && !settings.is_check;
    if (error == 0 && listens && ::listen(opened.get(), SOMAXCONN) != 0) error = errno;
    if (error == 0) return opened;
    const std::string_view action = settings.bind ? "cannot listen on " : "cannot connect to ";
    throw sdk::failure(error == EACCES ? sdk::status::bad_config : sdk::status::disconnected,
                       sdk::join(action, settings.url, ": ", std::generic_category().message(error)));
}

std::unique_ptr<net::client_socket> connect_stream(sdk::host_ref host, const config& settings) {
    const socket_address place = settings.address();
    auto link = std::make_unique<net::client_socket>(settings.url, settings.connect_timeout_ms);
    if (!place.path.empty()) {
        link->connect_unix(place.path);
        return link;
    }
    const net::tls_settings& tls = settings.tls;
    sdk::broker::warn_of_exposure(host, {place.host, sdk::broker::encryption_if(place.has_tls), tls.accept_invalid_certs});
    link->connect(place.host, place.port);
    set_socket_option(link->descriptor(), SOL_SOCKET, SO_KEEPALIVE, 1);
    set_socket_option(link->descriptor(), IPPROTO_TCP, TCP_KEEPIDLE, 60);
    set_socket_option(link->descriptor(), IPPROTO_TCP, TCP_KEEPINTVL, 10);
    if (place.has_tls)
        link->start_tls({true, tls.accept_invalid_certs, tls.ca_file, tls.cert_file, tls.key_file, tls.cert_password}, place.host);
    return link;
}

std::string peer_name(const sockaddr_storage& address, socklen_t size) {
    if (address.ss_family != AF_INET && address.ss_family != AF_INET6) return "local";
    char host[128] = {}, port[8] = {};
    ::getnameinfo(reinterpret_cast<const sockaddr*>(&address), size, host, sizeof host, port, sizeof port, NI_NUMERICHOST | NI_NUMERICSERV);
    const std::string_view name(host), number(port);
    return address.ss_family == AF_INET ? sdk::join(name, ':', number) : sdk::join('[', name, "]:", number);
}

}  // namespace mqb::sockets
