// Reads the connections of a listener, or the one of a client.
#include "net/tls.hpp"
#include "source.hpp"

#include <sys/epoll.h>

#include <deque>
#include <map>

namespace mqb::sockets {
namespace {

using formats::stream_state;

// A connection is in `ready_` exactly if is_ready is set, and is removed only after its reader is empty.
// A timeout applies only after a read has found nothing, so a slow route makes no sender look idle.
class stream_source final : public source {
public:
    stream_source(sdk::host_ref host, const config& settings)
        : source(host, settings), framing_(settings.framing()), poller_(::epoll_create1(EPOLL_CLOEXEC)) {
        if (!poller_) throw poll_failure();
        if (!settings.bind) {
            add(connect_stream(host, settings));
            return;
        }
        if (settings.address().has_tls) tls_.emplace(settings.tls, nullptr);
        listener_ = open_socket(settings);
        if (!watch(EPOLL_CTL_ADD, listener_.get(), EPOLLIN)) throw poll_failure();
    }

    int descriptor() const noexcept override { return poller_.get(); }
    bool has_backlog() const noexcept override { return !ready_.empty(); }

    void report_unread() override {
        pollfd unread{descriptor(), POLLIN, 0};
        if (::poll(&unread, 1, 0) <= 0) return;
        host_.count("messages_lost", 1);  // the number of records is unknown
        host_.warning("the input stops with unread data in its sockets, which is lost; stop the senders first");
    }

    void finish() override {
        source::finish();
        listener_.close();
        for (auto& entry : connections_) {
            if (!entry.second.is_over()) entry.second.state = stream_state::cut;
            make_ready(entry.second);
        }
    }

    void take(sdk::batch& batch, const formats::batch_limits& limits) override {
        if (!is_finished()) find_ready();
        for (std::size_t turns = ready_.size(); turns > 0 && limits.admits(batch); --turns) {
            connection& peer = *ready_.front();
            ready_.pop_front();
            peer.is_ready = false;
            const std::uint32_t first = batch.size();
            const bool is_exhausted = take_from(peer, batch, limits);
            name_sender(batch, first, peer.link->name());
            if (!is_exhausted)
                make_ready(peer);
            else if (peer.is_over())
                remove(peer);
        }
        if (config_.bind || is_finished() || !connections_.empty() || batch.size() > 0) return;
        if (!last_error_.empty()) throw sdk::disconnected(last_error_);
        if (!limits.drains) throw sdk::disconnected(config_.url, ": the server closed the connection");
        finish();
    }

private:
    struct connection {
        std::unique_ptr<net::client_socket> link;
        formats::stream_reader reader;
        clock::time_point last_data = clock::now();
        stream_state state = stream_state::open;
        bool is_ready = false, awaits_output = false;

        bool is_over() const noexcept { return state == stream_state::ended || state == stream_state::cut; }
    };

    static sdk::failure poll_failure() { return sdk::disconnected("cannot watch a socket: ", std::generic_category().message(errno)); }

    bool watch(int action, int watched, std::uint32_t events) {
        epoll_event event{};
        event.events = events;
        event.data.fd = watched;
        return ::epoll_ctl(poller_.get(), action, watched, &event) == 0;
    }

    void add(std::unique_ptr<net::client_socket> link) {
        const int key = link->descriptor();
        if (!watch(EPOLL_CTL_ADD, key, EPOLLIN)) throw poll_failure();
        const bool drops_partial = config_.on_partial_record == "drop";
        const auto added = connections_.emplace(key, connection{std::move(link), formats::stream_reader(host_, framing_, drops_partial)});
        make_ready(added.first->second);
        last_activity_ = clock::now();
    }

    void remove(connection& peer) {
        const int key = peer.link->descriptor();
        if (peer.link->has_ended()) peer.link->shut_down();
        watch(EPOLL_CTL_DEL, key, 0);
        connections_.erase(key);
        resume_accepting();
    }

    void make_ready(connection& peer) {
        if (!std::exchange(peer.is_ready, true)) ready_.push_back(&peer);
    }

    void find_ready() {
        constexpr int max_events = 64;
        std::array<epoll_event, max_events> events{};
        const int count = ::epoll_wait(poller_.get(), events.data(), max_events, 0);
        for (int index = 0; index < count; ++index) {
            const int key = events[static_cast<std::size_t>(index)].data.fd;
            if (key == listener_.get())
                accept_one();
            else
                make_ready(connections_.at(key));
        }
        if (!sweep_.is_due(std::chrono::milliseconds(100))) return;
        resume_accepting();
        for (auto& entry : connections_)
            if (becomes_idle(entry.second) || has_timed_out(entry.second)) make_ready(entry.second);
    }

    void accept_one() try {
        if (connections_.size() >= config_.max_connections.value_or(256)) return pause_accepting("max_connections is reached");
        sockaddr_storage address{};
        socklen_t size = sizeof address;
        sdk::unique_fd accepted(::accept4(listener_.get(), reinterpret_cast<sockaddr*>(&address), &size, SOCK_NONBLOCK | SOCK_CLOEXEC));
        if (!accepted) {
            if (errno != EAGAIN && errno != ECONNABORTED) pause_accepting(std::generic_category().message(errno));
            return;
        }
        auto link = std::make_unique<net::client_socket>(peer_name(address, size), 0);
        link->adopt(std::move(accepted), current_context());
        add(std::move(link));
    } catch (const sdk::failure& error) { pause_accepting(error.what()); }

    SSL_CTX* current_context() {
        if (!tls_) return nullptr;
        try {
            tls_->refresh();
        } catch (const sdk::failure& error) { host_.warning(error.what(), "; the previous certificate stays in use"); }
        SSL_CTX_set_alpn_select_cb(tls_->context(), nullptr, nullptr);
        return tls_->context();
    }

    void pause_accepting(std::string_view reason) {
        is_paused_ = watch(EPOLL_CTL_MOD, listener_.get(), 0);
        if (may_warn(next_pause_warning_)) host_.warning("new connections must wait: ", reason);
    }

    void resume_accepting() {
        if (std::exchange(is_paused_, false)) watch(EPOLL_CTL_MOD, listener_.get(), EPOLLIN);
    }

    static bool may_warn(clock::time_point& earliest) {
        if (clock::now() < earliest) return false;
        earliest = clock::now() + std::chrono::minutes(1);
        return true;
    }

    bool becomes_idle(const connection& peer) const {
        return peer.state == stream_state::open && clock::now() - peer.last_data >= config_.record_timeout();
    }

    bool has_timed_out(const connection& peer) const {
        if (!config_.bind && !config_.idle_timeout_ms) return false;
        return clock::now() - peer.last_data >= std::chrono::milliseconds(config_.idle_timeout_ms.value_or(600'000));
    }

    // False: the connection needs another turn.
    bool take_from(connection& peer, sdk::batch& batch, const formats::batch_limits& limits) {
        constexpr int max_reads = 16;
        for (int reads = 0; reads < max_reads; ++reads) {
            if (!peer.reader.take(batch, limits, peer.state, peer.link->name())) return false;
            if (peer.is_over()) return true;
            if (advance(peer)) continue;
            if (peer.state == stream_state::idle) peer.reader.trim();
            return true;
        }
        return false;
    }

    // Returns whether the connection has new bytes or a new state.
    bool advance(connection& peer) try {
        if (peer.reader.has_lost_boundaries()) throw sdk::disconnected(peer.link->name(), ": a record has an invalid length");
        if (const std::size_t size = peer.link->read(peer.reader.room()); size > 0) {
            peer.reader.filled(size);
            peer.state = stream_state::open;
            peer.last_data = last_activity_ = clock::now();
            return true;
        }
        if (has_timed_out(peer)) throw sdk::disconnected(peer.link->name(), ": no data within idle_timeout");
        const bool awaits_output = peer.link->awaited_events() == POLLOUT;
        if (std::exchange(peer.awaits_output, awaits_output) != awaits_output)
            watch(EPOLL_CTL_MOD, peer.link->descriptor(), awaits_output ? EPOLLOUT : EPOLLIN);
        if (!becomes_idle(peer)) return false;
        peer.state = stream_state::idle;
        return true;
    } catch (const sdk::failure& error) {
        // A killed sender or a proxy also closes in an orderly way, so that does not prove a last line complete.
        peer.state = peer.link->has_ended() && config_.on_partial_record == "pass" ? stream_state::ended : stream_state::cut;
        if (peer.link->has_ended()) return true;
        last_error_ = error.what();
        host_.count("connections_cut", 1);
        if (config_.bind && may_warn(next_cut_warning_)) host_.warning("a connection was cut: ", last_error_);
        return true;
    }

    const formats::format_options framing_;
    sdk::unique_fd poller_, listener_;
    std::optional<net::server_tls> tls_;
    std::map<int, connection> connections_;  // by descriptor
    std::deque<connection*> ready_;
    sdk::broker::pace sweep_;
    clock::time_point next_pause_warning_, next_cut_warning_;
    std::string last_error_;
    bool is_paused_ = false;
};

}  // namespace

std::unique_ptr<source> open_stream_source(sdk::host_ref host, const config& settings) {
    return std::make_unique<stream_source>(host, settings);
}

}  // namespace mqb::sockets
