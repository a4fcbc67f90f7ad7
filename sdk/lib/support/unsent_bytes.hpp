// How much of what was written to a socket is still on this host, where closing the socket or ending the process can discard it.
#pragma once

#include <linux/sockios.h>
#include <sys/ioctl.h>

#include <cstddef>
#include <optional>

namespace mqb::support {

// The bytes that TCP has not sent yet, usually because the peer does not read. None: it is no open TCP socket.
inline std::optional<std::size_t> unsent_tcp_bytes(int socket) noexcept {
    int bytes = 0;
    if (::ioctl(socket, SIOCOUTQNSD, &bytes) != 0) return std::nullopt;
    return static_cast<std::size_t>(bytes);
}

// For a Unix socket, this is at least the number of bytes that the peer has not read.
inline std::size_t unsent_bytes(int socket) noexcept {
    if (const auto of_tcp = unsent_tcp_bytes(socket)) return *of_tcp;
    int bytes = 0;
    return ::ioctl(socket, SIOCOUTQ, &bytes) == 0 ? static_cast<std::size_t>(bytes) : 0;
}

}  // namespace mqb::support
