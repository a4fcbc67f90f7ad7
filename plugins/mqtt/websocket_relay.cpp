#include "websocket_relay.hpp"

#include "net/stream.hpp"

#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/broker/tls_advice.hpp>
#include <mqb/sdk/thread.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/websocket/stream.hpp>

#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include <mutex>

namespace mqb::mqtt {

namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace websocket = beast::websocket;
using net::error_code;

constexpr std::size_t buffer_size = 64 << 10;

// Beast finds these functions by their argument. A teardown follows the server's close frame, so nothing is left to wait for.
struct transport : net::stream {
    using stream::stream;
    friend void beast_close_socket(transport& self) { self.close(); }
    template <class Handler>
    friend void async_teardown(beast::role_type /*role*/, transport& self, Handler&& handler) {
        asio::post(self.get_executor(), [done = net::completion(std::forward<Handler>(handler))]() mutable { done({}); });
    }
};

sdk::failure relay_failure() { return sdk::retry_later("cannot create a WebSocket connection: ", std::generic_category().message(errno)); }

}  // namespace

// States: connecting -> TLS handshake -> WebSocket handshake -> copying -> closing -> ended. All steps run on its thread.
class websocket_relay::copier {
public:
    copier(int library_socket, websocket_server server) : server_(std::move(server)) {
        take_over(library_socket);
        tcp().async_wait(net::tcp::socket::wait_write, [this](const error_code& /*error*/) { on_connected(); });
        thread_ = sdk::start_thread([this] { run(); });
    }
    copier(const copier&) = delete;
    ~copier() {
        context_.stop();
        thread_.join();
    }

    std::optional<sdk::failure> handshake_failure() const {
        const std::lock_guard lock(failure_mutex_);
        return failure_;
    }

private:
    net::tcp_socket& tcp() noexcept { return websocket_.next_layer().socket(); }

    void take_over(int library_socket) {
        sdk::unique_fd connection(::fcntl(library_socket, F_DUPFD_CLOEXEC, 0));
        if (!connection) throw relay_failure();
        std::array<int, 2> ends{};
        if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends.data()) != 0) throw relay_failure();
        const sdk::unique_fd library_end(ends[0]);
        sdk::unique_fd own_end(ends[1]);
        if (::dup3(library_end.get(), library_socket, O_CLOEXEC) < 0) throw relay_failure();
        tcp().assign(net::tcp::v4(), connection.release());  // Asio needs the family only to parse addresses
        library_.assign(asio::local::stream_protocol(), own_end.release());
    }

    void run() noexcept {
        ::pthread_setname_np(::pthread_self(), "mqb-websocket");
        try {
            context_.run();
        } catch (const std::exception& error) { fail(sdk::status::retry, error.what()); }
    }

    void on_connected() {
        int error = 0;
        socklen_t size = sizeof error;
        ::getsockopt(tcp().native_handle(), SOL_SOCKET, SO_ERROR, &error, &size);
        if (error != 0) return fail(sdk::status::retry, std::generic_category().message(error));
        if (!server_.tls) return upgrade();
        if (server_.alpn) {
            const std::string list = static_cast<char>(server_.alpn->size()) + *server_.alpn;
            SSL_set_alpn_protos(websocket_.next_layer().tls(), sdk::bytes_of(list).data(), static_cast<unsigned>(list.size()));
        }
        websocket_.next_layer().async_client_handshake(
            server_.host, [this](const error_code& failed, std::size_t /*size*/) { failed ? fail_handshake("TLS", failed) : upgrade(); });
    }

    void upgrade() {
        websocket_.set_option(websocket::stream_base::decorator([](websocket::request_type& request) {
            request.set(beast::http::field::sec_websocket_protocol, "mqtt");
            request.set(beast::http::field::user_agent, "mqbridge");
        }));
        websocket_.binary(true);
        websocket_.auto_fragment(false);
        websocket_.write_buffer_bytes(buffer_size);
        websocket_.read_message_max(0);  // messages are copied in pieces
        websocket_.async_handshake(response_, server_.authority, server_.target, [this](const error_code& failed) {
            if (failed == websocket::error::upgrade_declined) return fail_with_response();
            if (failed) return fail_handshake("WebSocket", failed);
            copy_to_server();
            copy_to_library();
        });
    }

    void copy_to_server() {
        library_.async_read_some(asio::buffer(outgoing_), [this](const error_code& ended, std::size_t size) {
            if (ended) return close();
            websocket_.async_write(asio::const_buffer(outgoing_.data(), size),
                                   [this](const error_code& failed, std::size_t /*size*/) { failed ? end() : copy_to_server(); });
        });
    }

    void copy_to_library() {
        websocket_.async_read_some(asio::buffer(incoming_), [this](const error_code& ended, std::size_t size) {
            if (is_closing_) return;
            if (ended) return end();
            asio::async_write(library_, asio::const_buffer(incoming_.data(), size),
                              [this](const error_code& failed, std::size_t /*size*/) { failed ? end() : copy_to_library(); });
        });
    }

    void close() {
        is_closing_ = true;
        websocket_.async_close(websocket::close_code::normal, [this](const error_code& /*error*/) { end(); });
    }

    // The library can still read what it has been sent.
    void end() noexcept {
        ::shutdown(library_.native_handle(), SHUT_RDWR);
        context_.stop();
    }

    void fail_with_response() {
        const unsigned code = response_.result_int();
        const bool is_permanent = code == 401 || code == 403 || code == 404;
        fail(is_permanent ? sdk::status::bad_config : sdk::status::retry,
             sdk::join("the server refuses the WebSocket with HTTP status ", code, code == 404 ? "; check the path in url" : ""));
    }

    [[nodiscard]] std::string port_advice(std::string_view layer, std::string_view reason) const {
        if (!server_.tls) return sdk::broker::tls_port_advice("use wss:// in url");
        return layer == "TLS" && sdk::broker::suggests_plain_port(reason) ? sdk::broker::plain_scheme_advice("ws") : "";
    }

    // With TLS 1.3, the refusal of a client certificate arrives during the WebSocket handshake.
    void fail_handshake(std::string_view layer, const error_code& error) {
        const bool is_of_tls = error.category() == asio::error::get_ssl_category();
        const char* const tls_reason = is_of_tls ? ERR_reason_error_string(static_cast<unsigned>(error.value())) : nullptr;
        if (tls_reason == nullptr) {
            const bool is_closed = error == asio::error::eof || error == asio::ssl::error::stream_truncated ||
                                   error == beast::http::error::end_of_stream || error == asio::error::connection_reset;
            const std::string reason = is_closed ? "the server closed the connection" : error.message();
            return fail(sdk::status::retry, sdk::join("the ", layer, " handshake failed: ", reason, port_advice(layer, reason)));
        }
        std::string reason = sdk::join("TLS: ", tls_reason, port_advice(layer, tls_reason));
        const SSL* const tls = websocket_.next_layer().tls();
        if (const long verdict = SSL_get_verify_result(tls); verdict != X509_V_OK && SSL_get_verify_mode(tls) != SSL_VERIFY_NONE)
            reason += sdk::join(": ", X509_verify_cert_error_string(verdict));
        fail(sdk::broker::is_certificate_error(tls_reason) ? sdk::status::bad_config : sdk::status::retry, reason);
    }

    void fail(sdk::status answer, std::string_view reason) {
        const std::lock_guard lock(failure_mutex_);
        failure_.emplace(answer, sdk::join("cannot connect to ", server_.address, ": ", reason));
        end();
    }

    const websocket_server server_;
    asio::io_context context_{1};
    websocket::stream<transport, false> websocket_{net::tcp_socket(context_), server_.tls.get()};
    asio::basic_stream_socket<asio::local::stream_protocol, asio::io_context::executor_type> library_{context_};
    websocket::response_type response_;
    std::array<char, buffer_size> outgoing_{}, incoming_{};
    bool is_closing_ = false;
    mutable std::mutex failure_mutex_;
    std::optional<sdk::failure> failure_;
    std::thread thread_;
};

websocket_relay::websocket_relay(int library_socket, websocket_server server) try
    : copier_(std::make_unique<copier>(library_socket, std::move(server))) {
} catch (const boost::system::system_error& error) {
    throw sdk::retry_later("cannot create a WebSocket connection: ", error.code().message());
}

websocket_relay::~websocket_relay() = default;

std::optional<sdk::failure> websocket_relay::handshake_failure() const { return copier_->handshake_failure(); }

}  // namespace mqb::mqtt
