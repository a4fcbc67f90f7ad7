#include "transport/client.hpp"

#include "net/tls.hpp"
#include "transport/connection.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/broker/tls_advice.hpp>
#include <mqb/sdk/status.hpp>

#include <openssl/ssl.h>
#include <boost/url/parse.hpp>

namespace mqb::grpc {

namespace {

// Resolves the host, tries its addresses in turn and makes the TLS handshake. The connection's deadline ends it.
class dialer : public std::enable_shared_from_this<dialer> {
public:
    dialer(std::shared_ptr<connection> link, client_target target)
        : link_(std::move(link)), target_(std::move(target)), resolver_(link_->stream().get_executor()) {}

    // Each attempt starts with another address, so that one that never answers cannot use up every timeout.
    void start(std::size_t attempt) {
        auto on_resolved = [self = shared_from_this(), attempt](const net::error_code& error,
                                                                const net::tcp::resolver::results_type& results) {
            for (const auto& result : results) self->addresses_.push_back(result.endpoint());
            self->first_address_ = attempt;
            self->connect_next(error);
        };
        resolver_.async_resolve(target_.host, target_.port, net::tcp::resolver::numeric_service, std::move(on_resolved));
    }

private:
    void fail(std::string_view cause) { link_->close(sdk::join("cannot connect to ", target_.authority, ": ", cause)); }

    void connect_next(const net::error_code& last_error) {
        if (link_->is_closed()) return;
        if (tried_ == addresses_.size()) return fail(last_error.message());
        const net::tcp::endpoint& address = addresses_[(first_address_ + tried_) % addresses_.size()];
        ++tried_;
        // Asio does not set close-on-exec.
        const int descriptor = ::socket(address.protocol().family(), SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
        if (descriptor < 0) return connect_next({errno, boost::system::system_category()});
        net::stream& stream = link_->stream();
        stream.close();
        stream.socket().assign(address.protocol(), descriptor);
        stream.socket().async_connect(address, [self = shared_from_this()](const net::error_code& error) {
            if (error) return self->connect_next(error);
            self->shake_hands();
        });
    }

    void shake_hands() {
        SSL* const tls = link_->stream().tls();
        if (!tls) return link_->start();
        SSL_set_alpn_protos(tls, reinterpret_cast<const unsigned char*>(alpn_protocols.data()),
                            static_cast<unsigned>(alpn_protocols.size()));
        link_->stream().async_client_handshake(target_.host, [self = shared_from_this(), tls](const net::error_code& error, std::size_t) {
            if (!error) return self->link_->start();
            const long verdict = SSL_get_verify_result(tls);
            const bool is_untrusted = verdict != X509_V_OK && SSL_get_verify_mode(tls) != SSL_VERIFY_NONE;
            const std::string advice = sdk::broker::suggests_plain_port(error.message()) ? sdk::broker::plain_scheme_advice("http") : "";
            if (!is_untrusted) return self->fail("the TLS handshake failed: " + error.message() + advice);
            self->fail(
                sdk::join("its certificate is not trusted (", X509_verify_cert_error_string(verdict), "); check url and tls.ca_file"));
        });
    }

    const std::shared_ptr<connection> link_;
    const client_target target_;
    net::tcp::resolver resolver_;
    std::vector<net::tcp::endpoint> addresses_;
    std::size_t first_address_ = 0, tried_ = 0;
};

// The header allows eight digits.
std::string timeout_header(std::chrono::milliseconds timeout) {
    constexpr std::int64_t max_value = 99'999'999;
    if (timeout.count() <= max_value) return std::to_string(timeout.count()) + 'm';
    return std::to_string(std::min<std::int64_t>(timeout.count() / 1000 + 1, max_value)) + 'S';
}

}  // namespace

client_target client_target::parse(std::string_view url, const net::tls_settings& tls) {
    const bool has_scheme = base::has_scheme(url);
    const std::string whole = has_scheme ? std::string(url) : sdk::join("grpc://", url);
    const auto parsed = boost::urls::parse_absolute_uri(whole);
    const std::string scheme = parsed ? std::string(parsed->scheme()) : "";
    const bool has_tls_scheme = scheme == "https" || scheme == "grpcs";
    const bool is_known = has_tls_scheme || scheme == "http" || scheme == "grpc";
    if (!is_known || parsed->encoded_host().empty())
        throw sdk::bad_config("url: expected the server's address, such as http://localhost:50051");
    if (parsed->has_userinfo() || parsed->has_query() || parsed->encoded_path().size() > 1)
        throw sdk::bad_config("url: a gRPC address has no credentials, path or query; use token, service_name and method_name");
    const bool has_tls = has_tls_scheme || tls.required;
    if (!has_tls && (tls.ca_file || tls.cert_file))
        throw sdk::bad_config("tls is configured but not enabled; use https:// or set tls.required");
    tls.check_client(has_tls);
    std::string port = has_tls ? "443" : "80";
    if (parsed->has_port()) {
        port = std::to_string(parsed->port_number());
        if (port == "0" || port != std::string_view(parsed->port())) throw sdk::bad_config("url: the port must be between 1 and 65535");
    }
    return {parsed->host_address(), port, std::string(parsed->encoded_host_and_port()), has_tls};
}

struct client::state {
    state(net::event_loop& event_loop, std::string_view url, const net::tls_settings& settings, const transport_options& transport)
        : loop(event_loop), target(client_target::parse(url, settings)), tls(settings), options(transport) {
        if (target.has_tls) context = net::make_client_context(tls);
    }

    connection& current() {
        if (!connections.empty() && connections.back()->takes_calls()) return *connections.back();
        if (attempts > 0 && (tls.cert_file || tls.ca_file)) reload_certificates();
        connections.push_back(
            std::make_shared<connection>(net::tcp_socket(loop.context().get_executor()), context.get(), options, nullptr));
        std::make_shared<dialer>(connections.back(), target)->start(attempts);
        ++attempts;
        return *connections.back();
    }

    void reload_certificates() {
        try {
            context = net::make_client_context(tls);
        } catch (const sdk::failure&) {
            // The files are being replaced, and the previous ones stay in use.
        }
    }

    net::event_loop& loop;
    const client_target target;
    const net::tls_settings tls;
    const transport_options options;
    net::tls_context context;
    std::vector<std::shared_ptr<connection>> connections;  // only the last takes new calls
    std::size_t attempts = 0;
};

client::client(net::event_loop& loop, std::string_view url, const net::tls_settings& tls, const transport_options& options)
    : state_(std::make_unique<state>(loop, url, tls, options)) {}

client::~client() {
    for (const auto& link : state_->connections) link->abandon();
}

void client::connect(std::function<void(const call_status&)> done) { state_->current().when_established(std::move(done)); }

call_ptr client::start(std::string_view path, const header_list& headers, std::chrono::milliseconds timeout, call_handlers handlers) {
    std::vector fields{header_field(":method", "POST"),
                       header_field(":scheme", state_->target.has_tls ? "https" : "http"),
                       header_field(":path", path),
                       header_field(":authority", state_->target.authority),
                       header_field("te", "trailers"),
                       header_field("content-type", "application/grpc"),
                       header_field("grpc-accept-encoding", "identity,gzip")};
    const std::string timeout_text = timeout_header(timeout);
    if (timeout.count() > 0) fields.push_back(header_field("grpc-timeout", timeout_text));
    if (state_->options.sends_gzip) fields.push_back(header_field("grpc-encoding", "gzip"));
    for (const auto& [name, value] : headers) fields.push_back(header_field(name, value));
    return state_->current().start_call(fields, timeout, std::move(handlers));
}

void client::tick(std::chrono::steady_clock::time_point now) {
    for (const auto& link : state_->connections) link->tick(now);
    std::erase_if(state_->connections, [](const auto& link) { return link->is_done(); });
}

}  // namespace mqb::grpc
