// A listening TCP socket.
#pragma once

#include "net/listen_address.hpp"
#include "net/stream.hpp"

namespace mqb::net {

// Threads: that of its loop.
class acceptor {
public:
    struct callbacks {
        std::function<void(tcp_socket)> on_connection;
        std::function<void(std::string_view)> on_warning;
    };

    acceptor(asio::io_context& context, callbacks with) : socket_(context.get_executor()), callbacks_(std::move(with)) {}

    bool is_open() const noexcept { return socket_.is_open(); }
    // Throws retry_later, or bad_config for a port that the process may not use.
    void open(const listen_address& address, int backlog);
    void close() noexcept;
    // Resumes after the process has run out of descriptors.
    void tick();

private:
    void wait();
    void accept_ready();

    asio::basic_socket_acceptor<tcp, asio::io_context::executor_type> socket_;
    tcp protocol_ = tcp::v4();
    callbacks callbacks_;
    bool is_paused_ = false, has_warned_ = false;
};

}  // namespace mqb::net
