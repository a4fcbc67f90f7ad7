#include "net/acceptor.hpp"

#include <mqb/base/descriptor_reserve.hpp>
#include <mqb/sdk/status.hpp>

#include <sys/socket.h>

namespace mqb::net {

// Asio does not set close-on-exec, so the descriptors are created here.
void acceptor::open(const listen_address& address, int backlog) {
    try {
        const tcp::endpoint local =
            *tcp::resolver(socket_.get_executor()).resolve(address.host, address.port, tcp::resolver::passive).begin();
        protocol_ = local.protocol();
        const int descriptor = ::socket(protocol_.family(), SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
        if (descriptor < 0) throw boost::system::system_error(errno, boost::system::system_category());
        socket_.assign(protocol_, descriptor);
        socket_.set_option(tcp::acceptor::reuse_address(true));
        socket_.set_option(tcp::no_delay(true));  // accepted sockets inherit it
        socket_.bind(local);
        socket_.listen(backlog);
    } catch (const boost::system::system_error& error) {
        close();
        const sdk::status answer = error.code() == asio::error::access_denied ? sdk::status::bad_config : sdk::status::retry;
        throw sdk::failure(answer, sdk::join("cannot listen on ", address.text(), ": ", error.code().message()));
    }
    wait();
}

void acceptor::close() noexcept {
    error_code ignored;
    socket_.close(ignored);
    is_paused_ = false;
}

void acceptor::tick() {
    if (std::exchange(is_paused_, false)) wait();
}

void acceptor::wait() {
    socket_.async_wait(tcp::acceptor::wait_read, [this](const error_code& error) {
        if (!error && is_open()) accept_ready();
    });
}

void acceptor::accept_ready() {
    constexpr int most_per_turn = 64;
    const auto accept_one = [this] { return ::accept4(socket_.native_handle(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC); };
    is_paused_ = true;  // if a callback throws, the next tick resumes
    for (int i = 0; i < most_per_turn; ++i) {
        const int descriptor = uses_reserve_ ? base::open_with_reserve(accept_one) : accept_one();
        if (descriptor >= 0) {
            callbacks_.on_connection(tcp_socket(socket_.get_executor(), protocol_, descriptor));
        } else if (errno == EMFILE || errno == ENFILE || errno == ENOMEM || errno == ENOBUFS) {
            const int error = errno;
            callbacks_.on_pause();
            if (!std::exchange(has_warned_, true))
                callbacks_.on_warning(sdk::join("new connections must wait: ", std::generic_category().message(error),
                                                ". Raise the limit on open files, or lower max_connections"));
            return;
        } else {
            break;
        }
    }
    tick();
}

}  // namespace mqb::net
