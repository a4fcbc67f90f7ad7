#include "server.hpp"

#include <mqb/sdk/status.hpp>

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include <cstring>

namespace mqb::admin {

namespace {

namespace http = boost::beast::http;
using std::chrono::seconds;

constexpr std::size_t max_connections = 64, max_request_bytes = 16 << 10, max_body_bytes = 64 << 10;
constexpr seconds request_time{5}, host_time{5}, action_time{30}, response_time{10};

// The page loads nothing from elsewhere, runs no inline script and cannot be framed.
constexpr std::string_view fixed_headers =
    "Connection: close\r\nCache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\nReferrer-Policy: no-referrer\r\n"
    "Content-Security-Policy: default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'\r\n";

}  // namespace

class server::connection : public std::enable_shared_from_this<connection> {
public:
    connection(net::tcp_socket socket, SSL_CTX* tls, const callbacks& owner) : stream_(std::move(socket), tls), owner_(owner) {
        parser_.header_limit(max_request_bytes);
        parser_.body_limit(max_body_bytes);
        parser_.eager(true);
    }

    void start() {
        if (stream_.tls() == nullptr) return read();
        stream_.async_server_handshake(
            [self = shared_from_this()](const net::error_code& error, std::size_t /*size*/) { error ? self->close() : self->read(); });
    }

    void tick(net::clock::time_point now) {
        if (now < deadline_) return;
        if (phase_ == phase::reading) return respond({408, "The request did not arrive within 5 seconds.\n"});
        if (phase_ == phase::waiting && parser_.get().method() == http::verb::post) return respond({202, "The action is still running.\n"});
        if (phase_ == phase::waiting) return respond({503, "The host did not respond within 5 seconds.\n"});
        if (phase_ == phase::writing) owner_.on_warning("a client did not read its response within 10 seconds and was disconnected");
        close();
    }

    bool is_closed() const noexcept { return phase_ == phase::closed; }
    bool waits_for_client() const noexcept { return phase_ != phase::waiting; }
    void close() noexcept {
        phase_ = phase::closed;
        stream_.close();
    }

private:
    enum class phase { handshake, reading, waiting, writing, lingering, closed };

    void enter(phase next, seconds limit) {
        phase_ = next;
        deadline_ = net::clock::now() + limit;
    }

    void read() {
        if (is_closed()) return;
        phase_ = phase::reading;
        stream_.async_read_some(net::asio::buffer(input_) + received_,
                                [self = shared_from_this()](const net::error_code& error, std::size_t size) {
                                    if (self->phase_ == phase::reading) error ? self->close() : self->parse(size);
                                });
    }

    // Makes space for more of the body.
    void discard_parsed() {
        received_ -= parsed_;
        std::memmove(input_.data(), input_.data() + parsed_, received_);
        parsed_ = 0;
    }

    void parse(std::size_t size) {
        received_ += size;
        net::error_code error;
        parsed_ += parser_.put(net::asio::buffer(input_.data() + parsed_, received_ - parsed_), error);
        if (error == http::error::body_limit)
            return respond({413, "The body exceeds 64 KiB. Use mqbridge dlq edit for a larger payload.\n"});
        if (error && error != http::error::need_more && error != http::error::header_limit)
            return respond({400, "The request is not valid HTTP/1.1.\n"});
        if (parser_.is_header_done()) discard_parsed();
        if (!parser_.is_done()) return received_ == input_.size() ? respond({431, "The request exceeds 16 KiB.\n"}) : read();
        const auto& head = parser_.get();
        enter(phase::waiting, head.method() == http::verb::post ? action_time : host_time);
        const auto header = [&](const char* name) { return std::string(head[name]); };
        owner_.on_request({std::string(head.method_string()), std::string(head.target()), header("host"), header("origin"),
                           header("authorization"), header("sec-fetch-site"), header("sec-fetch-mode"), head.body()},
                          [weak = weak_from_this()](response result) {
                              if (const auto self = weak.lock(); self && self->phase_ == phase::waiting) self->respond(std::move(result));
                          });
    }

    void respond(response result) {
        enter(phase::writing, response_time);
        const std::string_view reason = http::obsolete_reason(http::int_to_status(result.status));
        output_ = sdk::join("HTTP/1.1 ", result.status, ' ', reason, "\r\nContent-Type: ", result.content_type,
                            "\r\nContent-Length: ", result.body.size(), "\r\n", fixed_headers, result.extra_header,
                            result.extra_header.empty() ? "\r\n" : "\r\n\r\n");
        if (parser_.get().method() != http::verb::head) output_ += result.body;
        write();
    }

    void write() {
        stream_.async_write_some(
            net::asio::buffer(output_) + written_, [self = shared_from_this()](const net::error_code& error, std::size_t size) {
                if (error || self->is_closed()) return self->close();
                if ((self->written_ += size) < self->output_.size()) return self->write();
                self->output_ = std::string();
                self->enter(phase::lingering, seconds(2));
                self->stream_.async_linger([self](const net::error_code& /*error*/, std::size_t /*size*/) { self->close(); });
            });
    }

    net::stream stream_;
    const callbacks& owner_;
    phase phase_ = phase::handshake;
    net::clock::time_point deadline_ = net::clock::now() + request_time;
    http::request_parser<http::string_body> parser_;
    std::array<char, max_request_bytes> input_{};
    std::size_t received_ = 0, parsed_ = 0, written_ = 0;
    std::string output_;
};

server::server(const net::listen_address& address, const net::tls_settings& tls, callbacks with)
    : callbacks_(std::move(with)),
      acceptor_(loop_.context(), {[this](net::tcp_socket socket) { accept(std::move(socket)); }, callbacks_.on_warning}) {
    static constexpr std::string_view protocols = "\x08http/1.1";
    if (tls.cert_file) tls_.emplace(tls, &protocols);
    acceptor_.use_descriptor_reserve();
    acceptor_.open(address, max_connections);
}

server::~server() { loop_.stop(); }

void server::start() {
    loop_.start({[this](net::clock::time_point now) { tick(now); }, callbacks_.on_warning});
}

// Stalled clients must not lock out the health checks, so the oldest one gives way.
void server::accept(net::tcp_socket socket) {
    connections_.remove_if([](const auto& one) { return one->is_closed(); });
    if (connections_.size() >= max_connections) {
        const auto stalled = std::ranges::find_if(connections_, &connection::waits_for_client);
        if (stalled == connections_.end()) return;
        (*stalled)->close();
        connections_.erase(stalled);
    }
    try {
        if (tls_) tls_->refresh();
    } catch (const sdk::failure& error) { callbacks_.on_warning(error.what()); }
    connections_.emplace_back(std::make_shared<connection>(std::move(socket), tls_ ? tls_->context() : nullptr, callbacks_))->start();
}

void server::tick(net::clock::time_point now) {
    acceptor_.tick();
    for (const auto& one : connections_) one->tick(now);
    connections_.remove_if([](const auto& one) { return one->is_closed(); });
}

}  // namespace mqb::admin
