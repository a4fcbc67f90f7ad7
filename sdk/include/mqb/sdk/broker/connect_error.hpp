// Finds out why a TCP connection fails, for client libraries that do not report the system's error.
#pragma once

#include <mqb/sdk/unique_fd.hpp>

#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <system_error>

namespace mqb::sdk::broker {

// Repeats a connection attempt that has failed, and returns the reason, such as "Connection refused". Returns nothing if an address
// accepts the connection or does not respond within 250 ms. It sends no data, and blocks while it resolves the name.
inline std::optional<std::string> connect_error(const std::string& host, std::uint16_t port) {
    constexpr int timeout_ms = 250;
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* first = nullptr;
    if (const int status = ::getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &first)) return ::gai_strerror(status);
    const std::unique_ptr<addrinfo, void (*)(addrinfo*)> addresses(first, ::freeaddrinfo);
    int reported = 0;
    for (const addrinfo* address = first; address != nullptr; address = address->ai_next) {
        const unique_fd socket(::socket(address->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
        int error = socket && ::connect(socket.get(), address->ai_addr, address->ai_addrlen) == 0 ? 0 : errno;
        if (error == EINPROGRESS) {
            pollfd ready{socket.get(), POLLOUT, 0};
            socklen_t size = sizeof error;
            if (::poll(&ready, 1, timeout_ms) != 1 || ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size) != 0) return {};
        }
        if (error == 0) return {};
        // A refusal is more informative than the error of an address family that this machine cannot use.
        if (reported != ECONNREFUSED) reported = error;
    }
    return std::generic_category().message(reported);
}

}  // namespace mqb::sdk::broker
