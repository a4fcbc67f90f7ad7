// An HTTP/2 session on a socket, for a client or a server. Private to the transport.
#pragma once

#include "net/stream.hpp"
#include "transport/server.hpp"
#include "transport/stream_call.hpp"

#include <deque>
#include <unordered_map>

namespace mqb::grpc {

inline constexpr std::size_t max_header_bytes = 64 << 10;
inline constexpr std::string_view alpn_protocols = "\2h2";

// What the connections of a server share.
struct listener_state {
    server::callbacks events;
    std::size_t max_input_bytes = 0;
    std::size_t input_bytes = 0;  // received and not yet delivered
};

// Phases, in order:
// - connecting: the owner connects the socket and makes the TLS handshake. Calls are queued.
// - greeting: frames are exchanged, and the peer's SETTINGS are due.
// - established
// - lingering: nothing more is written. Reading goes on for a moment, because closing with unread input resets the connection.
// - closed: paused calls may still hold messages.
// The owner keeps it until is_done(), or calls abandon(). Threads: that of its loop.
class connection : public std::enable_shared_from_this<connection> {
public:
    // `listener` is null for a client.
    connection(net::tcp_socket socket, SSL_CTX* tls, const transport_options& options, std::shared_ptr<listener_state> listener);

    net::stream& stream() noexcept { return stream_; }
    bool is_closed() const noexcept { return phase_ == phase::closed; }
    bool is_idle() const noexcept { return calls_.empty() && waiters_.empty(); }
    bool is_done() const noexcept { return is_closed() && is_idle(); }
    bool takes_calls() const noexcept;
    bool has_pending_output() const noexcept;

    // Ends the phase `connecting`.
    void start();
    void when_established(std::function<void(const call_status&)> done);
    call_ptr start_call(const std::vector<nghttp2_nv>& headers, std::chrono::milliseconds timeout, call_handlers handlers);
    // Takes no more calls, and closes after the current ones.
    void retire();
    // Ends the calls with UNAVAILABLE.
    void close(std::string reason);
    // Closes without running a handler.
    void abandon();
    void tick(net::clock::time_point now);

    // For its calls.
    nghttp2_session* session() const noexcept { return session_.get(); }
    const transport_options& options() const noexcept { return options_; }
    listener_state* listener() const noexcept { return listener_.get(); }
    static nghttp2_data_provider body_provider() noexcept;
    void wake(std::shared_ptr<stream_call> call);
    // Dispatches the woken calls and writes, in a later iteration of the loop.
    void schedule();

private:
    enum class phase { connecting, greeting, established, lingering, closed };
    struct hooks;

    void submit_settings();
    stream_call* find(std::int32_t id) const noexcept;
    void on_frame(const nghttp2_frame& frame);
    void read();
    void on_read(const net::error_code& error, std::size_t size);
    void process();
    void dispatch();
    void flush();
    void write(std::size_t position);
    void linger();
    std::string loss_reason(std::string_view cause) const;

    net::stream stream_;
    const transport_options options_;
    const std::shared_ptr<listener_state> listener_;
    std::unique_ptr<nghttp2_session, void (*)(nghttp2_session*)> session_{nullptr, nghttp2_session_del};
    std::unordered_map<std::int32_t, std::shared_ptr<stream_call>> calls_;
    std::deque<std::shared_ptr<stream_call>> woken_;
    std::vector<std::function<void(const call_status&)>> waiters_;
    std::vector<std::uint8_t> input_;
    std::string output_;  // not empty while a write is in progress
    std::string close_reason_;
    net::clock::time_point deadline_;  // of the phase; once established, of the answer to a PING
    net::clock::time_point last_input_;
    phase phase_ = phase::connecting;
    bool is_scheduled_ = false, is_retired_ = false;
};

}  // namespace mqb::grpc
