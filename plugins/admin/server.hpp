// An HTTP/1.1 server that takes one small request on each connection.
#pragma once

#include "message.hpp"
#include "net/acceptor.hpp"
#include "net/tls.hpp"

#include <list>

namespace mqb::admin {

// Threads: the callbacks run on a thread of its own.
class server {
public:
    struct callbacks {
        std::function<void(const request&, const responder&)> on_request;
        std::function<void(std::string_view)> on_warning;
    };

    // Throws sdk::failure.
    server(const net::listen_address& address, const net::tls_settings& tls, callbacks with);
    server(const server&) = delete;
    server& operator=(const server&) = delete;
    ~server();

    void start();
    // From any thread.
    void post(std::function<void()> work) { loop_.post(std::move(work)); }

private:
    class connection;

    void accept(net::tcp_socket socket);
    void tick(net::clock::time_point now);

    const callbacks callbacks_;
    std::optional<net::server_tls> tls_;
    net::event_loop loop_;
    net::acceptor acceptor_;
    std::list<std::shared_ptr<connection>> connections_;  // the oldest first
};

}  // namespace mqb::admin
