// Opens the non-blocking sockets of an endpoint. Failures are thrown as sdk::failure.
#pragma once

#include "config.hpp"
#include "net/client_socket.hpp"

namespace mqb::sockets {

// A listener of any kind, or a connected datagram socket.
sdk::unique_fd open_socket(const config& settings);
std::unique_ptr<net::client_socket> connect_stream(sdk::host_ref host, const config& settings);

// HOST:PORT, or "local" for a Unix socket.
std::string peer_name(const sockaddr_storage& address, socklen_t size);

}  // namespace mqb::sockets
