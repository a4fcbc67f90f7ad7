#include "channel.hpp"

#include "net/headers.hpp"

#include <mqb/sdk/broker/tls_advice.hpp>
#include <mqb/sdk/utf8.hpp>

#include <fcntl.h>
#include <openssl/ssl.h>
#include <boost/asio/connect.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/websocket/stream.hpp>

#include <list>

// Beast finds these by argument-dependent lookup.
namespace mqb::net {

inline void beast_close_socket(stream& of) { of.close(); }

template <class Handler>
void async_teardown(boost::beast::role_type /*role*/, stream& of, Handler&& handler) {
    of.async_linger([handler = std::forward<Handler>(handler)](const error_code& error, std::size_t /*size*/) mutable { handler(error); });
}

}  // namespace mqb::net

namespace mqb::websocket {

namespace {

namespace beast = boost::beast;
namespace ws = beast::websocket;

// The text is logged, so control characters in the reason are replaced.
std::string describe_close(const ws::close_reason& close) {
    std::string reason(close.reason.data(), close.reason.size());
    std::ranges::replace_if(
        reason, [](unsigned char byte) { return byte < ' ' || byte == 0x7F; }, ' ');
    return sdk::join("the other side closed the connection with code ", close.code, reason.empty() ? "" : ": ", reason);
}

// Beast's own timeouts are not used, because they would close a connection whose reading is paused.
class beast_channel final : public channel, public std::enable_shared_from_this<beast_channel> {
public:
    beast_channel(channel_observer& observer, const config& with, net::tcp_socket socket, SSL_CTX* tls)
        : observer_(observer), settings_(with), socket_(std::move(socket), tls),
          deadline_(net::clock::now() + std::chrono::milliseconds(with.connect_timeout_ms)) {
        socket_.auto_fragment(false);
        socket_.read_message_max(with.max_message_bytes);
        socket_.control_callback([this](ws::frame_type type, beast::string_view data) {
            last_activity_ = net::clock::now();
            if (type == ws::frame_type::pong && is_flushing_ && data == std::to_string(flush_count_))
                is_flushing_ = false, observer_.on_flushed(*this);
        });
        stream().limit_input(64 << 10);  // Beast limits only each piece of a handshake, not the whole
    }

    void accept() override {
        if (stream().tls() == nullptr) return read_request();
        stream().async_server_handshake(then(&beast_channel::read_request));
    }

    void dial() override {
        opening_->remote = settings_.remote();
        opening_->resolver.emplace(stream().get_executor());
        opening_->resolver->async_resolve(
            opening_->remote.host, opening_->remote.port, [self = shared_from_this()](const net::error_code& error, const auto& found) {
                if (self->failed(error)) return;
                net::asio::async_connect(self->stream().socket(), found,
                                         [self](const net::error_code& refused, const net::tcp::endpoint& /*peer*/) {
                                             if (!self->failed(refused)) self->on_connected();
                                         });
            });
    }

    void send(frame message) override {
        unwritten_bytes_ += message.payload.size() + sizeof(frame);
        unwritten_.push_back(std::move(message));
        if (unwritten_.size() == 1) write();
    }

    void flush() override {
        ++flush_count_;
        is_flushing_ = true;
        last_ping_ = net::clock::now() - patience();
        ping_if_due(net::clock::now());
    }

    void pause() noexcept override { is_paused_ = true; }

    void resume() override {
        is_paused_ = false;
        read();
    }

    void tick(net::clock::time_point now) override {
        if (now >= deadline_) return close(state_ == state::opening ? "the handshake timed out" : "the closing handshake timed out");
        if (state_ != state::open) return;
        if (!unwritten_.empty() && now >= write_deadline_) return close("the other side has stopped reading");
        if (is_reading_ && received_ > 0 && now >= message_deadline_) return close("a message arrived too slowly");
        if (is_reading_ && unwritten_.empty() && now - last_activity_ >= patience()) return close("the other side does not answer pings");
        send_heartbeat_if_due(now);
        ping_if_due(now);
    }

    void shut_down() override {
        if (state_ == state::opening) return close("the endpoint is stopping");
        begin_closing(ws::close_code::going_away);
    }

    void close(std::string_view why) override { end(why, false); }
    bool is_open() const noexcept override { return state_ == state::open; }
    int peer_close_code() const noexcept override { return socket_.reason().code; }

private:
    enum class state { opening, open, closing, closed };
    // Needed only until the handshake is complete.
    struct opening {
        remote_url remote;
        std::optional<net::tcp::resolver> resolver;
        beast::flat_buffer input;
        beast::http::request_parser<beast::http::empty_body> request;
        ws::response_type response;
        std::string refusal;
    };

    net::stream& stream() noexcept { return socket_.next_layer(); }
    std::chrono::milliseconds patience() const noexcept { return 2 * std::chrono::milliseconds(settings_.ping_interval_ms); }

    void ping_if_due(net::clock::time_point now) {
        if (is_pinging_ || now - (is_flushing_ ? last_ping_ : std::max(last_activity_, last_ping_)) < patience() / 2) return;
        is_pinging_ = true;
        last_ping_ = now;
        const std::string payload = is_flushing_ ? std::to_string(flush_count_) : "";
        socket_.async_ping(payload.c_str(), [self = shared_from_this()](const net::error_code& /*error*/) { self->is_pinging_ = false; });
    }

    // At most one heartbeat is queued, so they do not pile up behind a slow write.
    void send_heartbeat_if_due(net::clock::time_point now) {
        if (!settings_.heartbeat || has_queued_heartbeat_) return;
        if (now - last_heartbeat_ < std::chrono::milliseconds(settings_.heartbeat->interval_ms)) return;
        last_heartbeat_ = now;
        has_queued_heartbeat_ = true;
        send({.payload = settings_.heartbeat->message, .is_heartbeat = true});
    }

    bool is_heartbeat_reply(const frame& message) const { return settings_.heartbeat && settings_.heartbeat->reply == message.payload; }

    net::completion then(void (beast_channel::*next)()) {
        return [self = shared_from_this(), next](const net::error_code& error, std::size_t /*size*/) {
            if (!self->failed(error)) ((*self).*next)();
        };
    }

    bool failed(const net::error_code& error) {
        if (!error || state_ == state::closed) return state_ == state::closed;
        const long verdict =
            stream().tls() != nullptr && !settings_.tls.accept_invalid_certs ? SSL_get_verify_result(stream().tls()) : X509_V_OK;
        const unsigned status = opening_ ? opening_->response.result_int() : 0;
        if (verdict != X509_V_OK)
            end(sdk::join("the certificate is not trusted: ", X509_verify_cert_error_string(verdict)), true);
        else if (error == ws::error::upgrade_declined)
            end(sdk::join("the server answered the handshake with status ", status), status == 401 || status == 403);
        else if (error == ws::error::closed || peer_close_code() != 0)
            end(describe_close(socket_.reason()), false);
        else
            end(error.message() + port_advice(error), false);
        return true;
    }

    // Only for a client that has not had a response yet.
    std::string port_advice(const net::error_code& error) {
        if (!opening_ || opening_->remote.host.empty()) return {};
        const bool is_ended = error == beast::http::error::end_of_stream || sdk::broker::suggests_plain_port(error.message());
        if (stream().tls() == nullptr)
            return is_ended || error == beast::http::error::bad_version ? sdk::broker::tls_port_advice("use wss:// in url") : "";
        return is_ended && SSL_is_init_finished(stream().tls()) == 0 ? sdk::broker::plain_scheme_advice("ws") : "";
    }

    void end(std::string_view why, bool needs_operator) {
        if (std::exchange(state_, state::closed) == state::closed) return;
        deadline_ = net::clock::time_point::max();
        if (opening_ && opening_->resolver) opening_->resolver->cancel();
        stream().close();
        observer_.change_share(std::exchange(share_, 0), 0);
        observer_.on_closed(*this, why, needs_operator);
    }

    void read_request() {
        opening_->request.header_limit(32 << 10);
        beast::http::async_read(stream(), opening_->input, opening_->request, then(&beast_channel::answer_request));
    }

    void answer_request() {
        const auto& request = opening_->request.get();
        const std::string_view target = request.target();
        net::error_code ignored;
        const net::tcp::endpoint peer = stream().socket().remote_endpoint(ignored);
        const std::string_view path = target.substr(0, target.find('?'));
        const std::string_view query = target.substr(std::min(path.size() + 1, target.size()));
        handshake seen{std::string(path),
                       std::string(query),
                       net::listen_address{peer.address().to_string(), std::to_string(peer.port()), {}}.text(),
                       {}};
        std::string name;
        for (const auto& field : request) {
            net::assign_lower_case(name, field.name_string());
            seen.headers.raw_bytes(name, field.value());
        }
        if (const std::optional<refusal> refused = observer_.on_handshake(*this, seen)) return refuse(*refused);
        bool has_subprotocol = false;
        for (std::string_view offered = request[beast::http::field::sec_websocket_protocol]; !offered.empty();)
            if (net::pop_element(offered) == settings_.subprotocol) has_subprotocol = true;
        socket_.set_option(ws::stream_base::decorator([this, has_subprotocol](ws::response_type& response) {
            response.set(beast::http::field::server, "mqbridge");
            decorate(response, has_subprotocol);
        }));
        socket_.async_accept(request, then(&beast_channel::on_open));
    }

    void refuse(const refusal& why) {
        const auto status = static_cast<beast::http::status>(why.status);
        opening_->refusal =
            sdk::join("HTTP/1.1 ", why.status, ' ', beast::http::obsolete_reason(status), "\r\n", why.header,
                      "connection: close\r\ncontent-type: text/plain\r\ncontent-length: ", why.text.size(), "\r\n\r\n", why.text);
        net::asio::async_write(stream(), net::asio::buffer(opening_->refusal), then(&beast_channel::linger));
    }

    void linger() {
        deadline_ = net::clock::now() + std::chrono::seconds(2);
        stream().async_linger(
            [self = shared_from_this()](const net::error_code& /*error*/, std::size_t /*size*/) { self->close("refused"); });
    }

    void on_connected() {
        net::error_code ignored;
        ::fcntl(stream().socket().native_handle(), F_SETFD, FD_CLOEXEC);
        stream().socket().set_option(net::tcp::no_delay(true), ignored);
        if (stream().tls() == nullptr) return send_request();
        stream().async_client_handshake(opening_->remote.host, then(&beast_channel::send_request));
    }

    void send_request() {
        socket_.write_buffer_bytes(64 << 10);  // a client masks its messages in pieces of this size
        socket_.set_option(ws::stream_base::decorator([this](ws::request_type& request) {
            request.set(beast::http::field::user_agent, "mqbridge");
            for (const std::string& value : settings_.authorizations()) request.set(beast::http::field::authorization, value);
            decorate(request, settings_.subprotocol.has_value());
        }));
        socket_.async_handshake(opening_->response, opening_->remote.authority, opening_->remote.target, then(&beast_channel::on_open));
    }

    void decorate(beast::http::fields& headers, bool has_subprotocol) const {
        if (has_subprotocol) headers.set(beast::http::field::sec_websocket_protocol, settings_.subprotocol.value_or(""));
        for (const auto& [name, value] : settings_.headers) headers.set(name, value);
    }

    void on_open() {
        opening_.reset();
        stream().limit_input(std::nullopt);
        state_ = state::open;
        deadline_ = net::clock::time_point::max();
        last_heartbeat_ = net::clock::now();
        observer_.on_open(*this);
        read();
    }

    // A peer that does not read its replies is not read either.
    void read() {
        const bool has_backlog = unwritten_.size() > (has_queued_heartbeat_ ? 2U : 1U) && unwritten_bytes_ > (4U << 20);
        if (state_ != state::open || is_reading_ || (received_ == 0 && (is_paused_ || has_backlog))) return;
        is_reading_ = true;
        last_activity_ = net::clock::now();
        // An idle connection keeps only a small buffer.
        const std::size_t room = received_ == 0 ? 1024 : std::min<std::size_t>(2 * received_, 64 << 10);
        incoming_.resize(std::max(incoming_.size(), received_ + room));
        socket_.async_read_some(net::asio::buffer(incoming_) + received_,
                                net::completion([self = shared_from_this()](const net::error_code& error, std::size_t size) {
                                    self->is_reading_ = false;
                                    if (self->state_ != state::closing && !self->failed(error)) self->on_read(size);
                                }));
    }

    void on_read(std::size_t size) {
        const net::clock::time_point latest = net::clock::now() + patience();
        message_deadline_ = received_ == 0 ? latest : std::min(latest, message_deadline_ + net::time_allowed_for(size));
        received_ += size;
        const bool is_complete = socket_.is_message_done();
        const std::size_t share = is_complete ? 0 : received_;
        if (!observer_.change_share(share_, share)) return begin_closing(ws::close_code::try_again_later);
        share_ = share;
        if (is_complete) {
            const std::size_t length = std::exchange(received_, 0);
            const bool is_large = incoming_.size() > 1024;
            if (is_large) incoming_.resize(length);
            frame message{is_large ? std::exchange(incoming_, {}) : incoming_.substr(0, length), socket_.got_text()};
            if (!is_heartbeat_reply(message)) observer_.on_message(*this, std::move(message));
        }
        read();
    }

    void write() {
        if (state_ == state::closed) return;
        const frame& first = unwritten_.front();
        write_deadline_ = net::clock::now() + patience() + net::time_allowed_for(first.payload.size());
        socket_.text(first.is_text);
        socket_.async_write(net::asio::buffer(first.payload),
                            net::completion([self = shared_from_this()](const net::error_code& error, std::size_t /*size*/) {
                                // The pending read reports why the connection has ended, after the closing handshake.
                                if (error && self->is_reading_ && self->state_ == state::open)
                                    return void(self->deadline_ = net::clock::now() + std::chrono::seconds(1));
                                if (!self->failed(error)) self->on_write();
                            }));
    }

    void on_write() {
        const bool was_heartbeat = unwritten_.front().is_heartbeat;
        unwritten_bytes_ -= unwritten_.front().payload.size() + sizeof(frame);
        unwritten_.pop_front();
        if (!unwritten_.empty())
            write();
        else if (state_ == state::closing)
            send_close();
        if (was_heartbeat)
            has_queued_heartbeat_ = false;
        else
            observer_.on_written(*this);
        read();
    }

    void begin_closing(ws::close_code code) {
        if (state_ != state::open) return;
        state_ = state::closing;
        close_code_ = code;
        deadline_ = net::clock::now() + std::chrono::seconds(2);
        if (unwritten_.empty()) send_close();
    }

    void send_close() {
        socket_.async_close(close_code_,
                            [self = shared_from_this()](const net::error_code& /*error*/) { self->close("closed by this endpoint"); });
    }

    channel_observer& observer_;
    const config& settings_;
    ws::stream<net::stream, false> socket_;

    std::unique_ptr<opening> opening_ = std::make_unique<opening>();
    state state_ = state::opening;
    ws::close_code close_code_ = ws::close_code::normal;
    std::string incoming_;
    std::size_t received_ = 0, share_ = 0;  // of the incomplete message
    std::list<frame> unwritten_;            // the first is being written
    std::size_t unwritten_bytes_ = 0;
    net::clock::time_point deadline_, message_deadline_, write_deadline_, last_activity_, last_ping_, last_heartbeat_;
    std::uint64_t flush_count_ = 0;
    bool is_reading_ = false, is_paused_ = false, is_pinging_ = false, is_flushing_ = false, has_queued_heartbeat_ = false;
};

}  // namespace

frame frame::of(sdk::message_view message) {
    const bool is_binary = net::value_of(message.metadata(), "ws_message_type") == "binary";
    return {std::string(message.text()), !is_binary && sdk::is_utf8(message.text())};
}

std::shared_ptr<channel> make_channel(channel_observer& observer, const config& with, net::tcp_socket socket, SSL_CTX* tls) {
    return std::make_shared<beast_channel>(observer, with, std::move(socket), tls);
}

}  // namespace mqb::websocket
