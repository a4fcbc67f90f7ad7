// A client's connection to a listener.
#pragma once

#include "net/stream.hpp"
#include "server/message.hpp"

namespace mqb::http {

class listener;

// Threads: that of the listener.
class connection : public responder {
public:
    virtual ~connection() = default;

    virtual void start() = 0;
    virtual void tick(net::clock::time_point now) = 0;
    // It needs no tick before this time, unless it calls listener::wake.
    virtual net::clock::time_point quiet_until() const noexcept = 0;
    // Answers the requests in progress, and then closes.
    virtual void shut_down() = 0;
    virtual void close() = 0;
    virtual bool is_open() const noexcept = 0;
};

// It performs the TLS handshake, and hands the stream over to an HTTP/2 connection if the client asks for that.
std::shared_ptr<connection> make_http1_connection(listener& owner, std::unique_ptr<net::stream> stream, bool is_surplus);
// `received` has been read from the stream already. A surplus connection is beyond max_connections, and its requests are refused.
std::shared_ptr<connection> make_http2_connection(listener& owner, std::unique_ptr<net::stream> stream, std::string_view received,
                                                  bool is_surplus);

}  // namespace mqb::http
