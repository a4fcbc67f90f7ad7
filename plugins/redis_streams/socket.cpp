#include "socket.hpp"

namespace mqb::redis_streams {

stream_socket::stream_socket(const server_settings& with, const server& to, support::interrupter& cancellation)
    : socket_(to.name(), with.connect_timeout_ms), timeout_ms_(with.connect_timeout_ms), cancellation_(cancellation) {
    if (to.socket_path.empty())
        socket_.connect(to.host, to.port);
    else
        socket_.connect_unix(to.socket_path);
    if (with.uses_tls(to)) socket_.start_tls(with.tls, to.host, "redis");
    cancellation_.watch(descriptor());
}

void stream_socket::wait(short events) {
    cancellation_.begin_call();
    pollfd ready{descriptor(), events, 0};
    if (::poll(&ready, 1, timeout_ms_) == 0) throw timed_out();
}

void stream_socket::write(std::string_view bytes) {
    while (!bytes.empty()) {
        const std::size_t written = socket_.write(bytes);
        if (written == 0) wait(socket_.awaited_events());
        bytes.remove_prefix(written);
    }
}

std::size_t stream_socket::write_some(std::string_view bytes) {
    if (!has_tls() && !bytes.empty()) return socket_.write(bytes);
    write(bytes);
    return bytes.size();
}

}  // namespace mqb::redis_streams
