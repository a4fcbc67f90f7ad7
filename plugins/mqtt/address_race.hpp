// Connects to a name's other addresses. Without blocking, libmosquitto tries only the first one.
#pragma once

#include <mqb/sdk/broker/url.hpp>

#include <chrono>
#include <functional>

namespace mqb::mqtt {

// `library_socket` has begun to connect. If it fails or is slow, each address of the server is tried beside it, and the first connection
// to succeed takes its descriptor. The library keeps the name for TLS. If all fail, the socket stays, so that the library reports its error.
// Returns early when `is_stopping()`. Throws retry_later at the timeout.
void race_addresses(int library_socket, const sdk::broker::url& server, std::chrono::milliseconds timeout,
                    const std::function<bool()>& is_stopping);

}  // namespace mqb::mqtt
