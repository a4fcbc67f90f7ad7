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
        std::function<void()> on_pause = [] {};  // the process has run out of descriptors
    };

    acceptor(asio::io_context& context, callbacks with) : socket_(context.get_executor()), callbacks_(std::move(with)) {}

    bool is_open() const noexcept { return socket_.is_open(); }
    // Throws retry_later, or bad_config for a port that the process may not use.
    void open(const listen_address& address, int backlog);
    void close() noexcept;
    bool is_paused() const noexcept { return is_paused_; }
    // Resumes after the process has run out of descriptors.
    void tick();
    // For the admin listener, which must respond when the routes have taken all other descriptors.
    void use_descriptor_reserve() noexcept { uses_reserve_ = true; }

private:
    void wait();
    void accept_ready();

    asio::basic_socket_acceptor<tcp, asio::io_context::executor_type> socket_;
    tcp protocol_ = tcp::v4();
    callbacks callbacks_;
    bool is_paused_ = false, has_warned_ = false;
    bool uses_reserve_ = false;
};

}  // namespace mqb::net
