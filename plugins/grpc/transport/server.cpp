#include "transport/server.hpp"

#include "net/acceptor.hpp"
#include "net/tls.hpp"
#include "transport/connection.hpp"

#include <mqb/sdk/status.hpp>

namespace mqb::grpc {

struct server::state {
    static constexpr std::size_t max_connections = 1024;

    state(net::event_loop& event_loop, const transport_options& transport) : loop(event_loop), options(transport) {}

    void warn(std::string_view text) const {
        if (listener->events.on_warning) listener->events.on_warning(text);
    }

    void accept(net::tcp_socket socket) {
        if (connections.size() >= max_connections && !evict_idle_connection()) {
            if (!std::exchange(has_refused, true))
                warn(sdk::join("new connections are refused while ", max_connections, " have open calls"));
            return;
        }
        const auto link = std::make_shared<connection>(std::move(socket), tls ? tls->context() : nullptr, options, listener);
        connections.push_back(link);
        if (!tls) return link->start();
        link->stream().async_server_handshake([link](const net::error_code& error, std::size_t) {
            if (error) return link->close(error.message());
            link->start();
        });
    }

    bool evict_idle_connection() {
        const auto idle = std::ranges::find_if(connections, &connection::is_idle);
        if (idle == connections.end()) return false;
        (*idle)->abandon();
        connections.erase(idle);
        return true;
    }

    void refresh_certificate(net::clock::time_point now) {
        if (!tls || now < next_refresh) return;
        next_refresh = now + std::chrono::seconds(1);
        try {
            tls->refresh();
        } catch (const sdk::failure& error) { warn(sdk::join(error.what(), "; the previous certificate stays in use")); }
    }

    net::event_loop& loop;
    const transport_options options;
    const std::shared_ptr<listener_state> listener = std::make_shared<listener_state>();
    std::unique_ptr<net::server_tls> tls;
    std::unique_ptr<net::acceptor> acceptor;
    std::vector<std::shared_ptr<connection>> connections;
    net::clock::time_point next_refresh;
    bool has_refused = false;
};

server::server(net::event_loop& loop, const net::tls_settings& tls, const transport_options& options, callbacks events)
    : state_(std::make_unique<state>(loop, options)) {
    state_->listener->events = std::move(events);
    state_->listener->max_input_bytes = std::max<std::size_t>(64 << 20, 2 * (options.max_receive_bytes + options.stream_window));
    if (tls.cert_file) state_->tls = std::make_unique<net::server_tls>(tls, &alpn_protocols);
    net::acceptor::callbacks handlers{[this](net::tcp_socket socket) { state_->accept(std::move(socket)); },
                                      [this](std::string_view text) { state_->warn(text); }};
    state_->acceptor = std::make_unique<net::acceptor>(loop.context(), std::move(handlers));
}

server::~server() {
    for (const auto& link : state_->connections) link->abandon();
    state_->acceptor->close();
    state_->loop.post([acceptor = std::move(state_->acceptor)] {});  // a handler that refers to it may be queued
}

void server::open(const net::listen_address& address) {
    if (!state_->acceptor->is_open()) state_->acceptor->open(address, SOMAXCONN);
}

void server::shut_down() {
    state_->acceptor->close();
    for (const auto& link : state_->connections) link->retire();
}

bool server::has_pending_output() const { return std::ranges::any_of(state_->connections, &connection::has_pending_output); }

void server::tick(std::chrono::steady_clock::time_point now) {
    state_->acceptor->tick();
    state_->refresh_certificate(now);
    for (const auto& link : state_->connections) link->tick(now);
    std::erase_if(state_->connections, [](const auto& link) { return link->is_done(); });
}

}  // namespace mqb::grpc
