// connection: the socket of an endpoint in a context of its own, with the monitor that tells of peers and the handler that lets them in.
#pragma once

#include "peer_sockets.hpp"
#include "secret_source.hpp"
#include "socket.hpp"

#include <set>

namespace mqb::zeromq {

// Threads: one. Errors: bad_config for an address that is none and for a login that is refused, else disconnected.
class connection {
public:
    connection(sdk::host_ref host, const config& with, secret_source& secrets);
    // Waits up to `linger` for what is not sent.
    ~connection();

    // The queued messages are not confirmed, so the end need not wait for them.
    void abandon_queue() noexcept { is_queue_abandoned_ = true; }

    const peer_sockets& peers() const noexcept { return sockets_; }
    socket& data() noexcept { return *data_; }
    pollfd watched() const noexcept { return {all_.descriptor, POLLIN, 0}; }
    // ZMQ_POLLIN, ZMQ_POLLOUT. The last thing before each wait: the descriptor tells only of changes.
    bool is_ready(int events) const noexcept { return (data_->number(ZMQ_EVENTS) & events) != 0; }
    // Whether the next serve() has something to report, such as the loss of a peer.
    bool has_event() const noexcept { return (monitor_->number(ZMQ_EVENTS) & ZMQ_POLLIN) != 0; }
    // Returns the changes since the last call.
    peer_changes serve();
    // When serve() is due if nothing arrives.
    broker::clock::time_point next_deadline() const noexcept {
        return is_retried_ && !is_outdated_ ? broker::clock::time_point::max() : broker::clock::time_point{};
    }
    // Of one that connects: waits for its peer.
    void require_peer();

private:
    struct epoll {
        epoll();
        ~epoll();
        void add(const socket& one) const;
        const int descriptor;
    };

    // A later kind is more specific, and replaces an earlier one in the report.
    enum class obstacle { none, lost, unreachable, closed_early, handshake };

    bool is_probe() const noexcept;
    void secure();
    void handle_logins();
    void answer_login();
    void note(int event, std::string_view address);
    void note_of_sockets(int event, int descriptor);
    void note_of_listener(int event);
    void note_of_client(int event, std::string_view address);
    void report(obstacle kind, std::string text);

    const sdk::host_ref host_;
    const config& config_;
    secret_source& secrets_;
    const std::string socket_secrets_ = secrets_.held_by_socket();
    bool is_outdated_ = false;  // a handshake has failed, and those have been replaced
    epoll all_;
    broker::owned<void, zmq_ctx_term> context_;
    std::optional<socket> logins_, monitor_, data_;
    frames event_;
    int last_event_ = 0;
    obstacle obstacle_ = obstacle::none;
    std::string trouble_;                            // why one that connects has no peer
    std::multiset<std::string, std::less<>> peers_;  // the addresses of its completed handshakes
    peer_sockets sockets_{config_.is_output && !config_.is_answered()};
    bool is_queue_abandoned_ = false;
    bool has_peer_ = false, is_retried_ = true, has_warned_ = false;
    broker::pace lost_;
};

}  // namespace mqb::zeromq
