#include "http_sink/session.hpp"

#include "net/tls.hpp"

#include <mqb/sdk/utf8.hpp>

#include <boost/url/parse.hpp>

#include <future>

namespace mqb::http_sink {

namespace {

http_client::client_options client_options_of(sdk::host_ref host, const settings& config, std::uint32_t concurrency,
                                              session::tick_handler on_tick, std::function<void()> on_wake) {
    using std::chrono::milliseconds;
    return {.ca_file = config.tls.ca_file,
            .cert_file = config.tls.cert_file,
            .key_file = config.tls.key_file,
            .key_password = config.tls.cert_password,
            .verifies_server = !config.tls.accept_invalid_certs,
            .proxy = config.proxy,
            .no_proxy = config.no_proxy,
            .connect_timeout = milliseconds(config.connect_timeout_ms),
            .tcp_keepalive = milliseconds(config.tcp_keepalive_ms),
            .pool_idle_timeout = milliseconds(config.pool_idle_timeout_ms),
            .max_idle_connections = concurrency + 1,
            .on_tick = std::move(on_tick),
            .on_exception = [host](std::string_view text) { host.error("internal error: ", text); },
            .on_wake = std::move(on_wake)};
}

void replace_headers(sdk::metadata_block& headers, sdk::metadata_view replacements) {
    for (const sdk::metadata_entry header : replacements) {
        const auto is_replaced = [&](std::string_view name) { return name == header.key(); };
        if (headers.view().get(header.key())) headers = sdk::metadata_block().append_without(headers.view(), is_replaced);
        headers.entry(header);
    }
}

// It owns itself while it runs.
struct awaited_call final : authenticated_call {
    void on_result() override {
        const std::shared_ptr<awaited_call> owner = std::move(self);
        result.set_value(std::move(response));
    }

    std::promise<http_client::response> result;
    std::shared_ptr<awaited_call> self;
};

}  // namespace

void authenticated_call::on_done() {
    if (sender_->fail_over(*this)) return sender_->authenticate(*this);
    const bool is_refused = (response.status == 401 || response.status == 403) && response.failure != http_client::fault::cancelled;
    const bool may_renew = is_refused && !is_repeated_ && !is_anonymous && sender_->authenticator_;
    if (!may_renew || !sender_->authenticator_->on_refused(*this)) return on_result();
    is_repeated_ = true;
    sender_->authenticate(*this);
}

session::session(const sdk::context& context, std::unique_ptr<configuration> config, tick_handler on_tick, std::uint32_t concurrency)
    : host_(context.host()), configuration_(std::move(config)), side_(context.side()),
      client_(client_options_of(
          host_, settings(), concurrency,
          [this, tick = std::move(on_tick)](http_client::clock::time_point now) {
              refresh_secrets();
              if (tick) return tick(now);
              rest_until(http_client::clock::time_point::max());
          },
          [this] { refresh_secrets(); })) {
    refresh_secrets();
    read_server();
    has_fixed_url_ = !url_.empty();
    authenticator_ =
        configuration_->make_authenticator({host_, client_, settings().request_timeout(), std::bind_front(&session::on_credentials, this)});
    warn_of_risks();
}

void session::warn_of_risks() const {
    if (authenticator_ && fixed_headers_.view().get("authorization"))
        host_.warning("headers: Authorization has no effect, because auth or oauth2 replaces it; remove one of them");
    if (std::min(url_.find(",http://"), url_.find(",https://")) < url_.find('?'))
        host_.warning("url: is read as one URL, because the servers of a list must have the same scheme and path");
    const auto url = boost::urls::parse_uri(url_);
    const sdk::broker::encryption mode = sdk::broker::encryption_if(!base::lower_case(url_).starts_with("http://"));
    const bool accepts_invalid_certs = settings().tls.accept_invalid_certs;
    if (!url) return sdk::broker::warn_of_exposure(host_, {"the server", mode, accepts_invalid_certs, false, "use https://"});
    const bool has_credentials = authenticator_ || url->has_password() || fixed_headers_.view().get("authorization") ||
                                 !configuration_->current_server().credentials.empty();
    sdk::broker::warn_of_exposure(host_, {url->host_address(), mode, accepts_invalid_certs, has_credentials, "use https://"});
}

void session::open() {
    if (is_open_) return;
    const net::tls_settings& tls = configuration_->current_settings().tls;
    if (tls.ca_file || tls.cert_file) (void)net::make_client_context(tls);  // libcurl would not say which file is wrong
    client_.open();
    is_open_ = true;
}

std::string session::url_of(std::string_view path) const {
    if (path.empty()) return url_;
    const std::size_t query = url_.find('?');
    std::string url = url_.substr(0, query);
    if (url.ends_with('/')) url.pop_back();
    if (!path.starts_with('/')) url += '/';
    url += path;
    if (query == std::string::npos) return url;
    url += path.find('?') == std::string_view::npos ? '?' : '&';
    url.append(url_, query + 1);
    return url;
}

void session::start(authenticated_call& call) {
    call.sender_ = this;
    call.is_repeated_ = false;
    call.lacks_token_ = false;
    call.failed_servers_ = 0;
    call.generation_ = generation_;
    if (call.is_anonymous) return client_.start(call);
    replace_headers(call.request.headers, fixed_headers_.view());
    authenticate(call);
}

// Returns whether to repeat the call at once, which is safe only if no server has seen it.
bool session::fail_over(authenticated_call& ended) {
    const http_client::response& response = ended.response;
    if (servers_.size() == 0 || ended.is_anonymous || response.failure == http_client::fault::cancelled) return false;
    const bool is_silent = response.status == 0 && response.failure != http_client::fault::none;
    if (!is_silent && (response.status < 502 || response.status > 504)) {
        if (servers_.note_response(ended.request.url))
            host_.warning("requests now go to ", servers_.current(), " after ", failover_reason_);
        return false;
    }
    if (!servers_.note_failure(ended.request.url)) return false;
    failover_reason_ = describe_failure(ended);
    ++ended.failed_servers_;
    return response.failure == http_client::fault::not_connected && ended.failed_servers_ < servers_.size();
}

void session::authenticate(authenticated_call& call) {
    servers_.direct(call.request.url);
    if (!authenticator_) return client_.start(call);
    awaiting_credentials_.push_back(&call);
    authenticator_->prepare();
}

void session::on_credentials(const std::string& error) {
    for (authenticated_call* call : std::exchange(awaiting_credentials_, {})) {
        if (error.empty()) {
            replace_headers(call->request.headers, authenticator_->headers_for(call->request).view());
            client_.start(*call);
        } else {
            call->response = {};
            call->response.failure = http_client::fault::not_connected;
            call->response.error = error;
            call->lacks_token_ = true;
            call->on_result();
        }
    }
}

http_client::response session::perform(http_client::request request, const std::atomic<bool>& is_interrupted) {
    const auto call = std::make_shared<awaited_call>();
    call->request = std::move(request);
    call->request.timeout = settings().request_timeout();
    call->request.max_response_bytes = settings().max_response_bytes;
    std::future<http_client::response> result = call->result.get_future();
    post([this, call] {
        call->self = call;
        call->request.url = url_of(call->request.url);
        start(*call);
    });
    while (result.wait_for(std::chrono::milliseconds(20)) != std::future_status::ready)
        if (is_interrupted) post([this, call] { cancel(*call); });
    return result.get();
}

// Any client error counts, because servers also respond with 400 or 404 to a wrong key in the URL.
bool session::was_refused_with_old_secrets(const authenticated_call& call) {
    if (call.response.status / 100 != 4 || call.response.status == 429) return false;
    refresh_secrets();
    return call.generation_ != generation_;
}

void session::refresh_secrets() {
    if (!configuration_->refresh(host_, side_)) return;
    ++generation_;
    const http_sink::settings& current = configuration_->current_settings();
    client_.set_secrets(current.tls.cert_password, current.proxy);
    if (authenticator_) authenticator_->forget();
    read_server();
}

void session::read_server() {
    const server destination = configuration_->current_server();
    const server listed = destination.other_hosts.empty() ? parse_servers(destination.url) : destination;
    url_ = listed.url;
    servers_.assign(listed);
    fixed_headers_ = configuration_->current_settings().fixed_headers(destination);
}

void session::cancel(authenticated_call& call) {
    if (awaiting_credentials_.remove(&call) == 0) return client_.cancel(call);
    call.response = {};
    call.response.failure = http_client::fault::cancelled;
    call.on_result();
}

sdk::status session::probe(sdk::control_call& call) {
    if (!has_fixed_url_) return sdk::status::unsupported;
    post([this, operation = std::make_shared<sdk::operation<sdk::control_call>>(call.later())] {
        probe_.operation = std::move(*operation);
        probe_.request.url = url_;
        probe_.request.only_connects = true;
        start(probe_);
    });
    return sdk::status::pending;
}

void session::cancel_probe(std::uint64_t operation) {
    post([this, operation] {
        if (probe_.operation && probe_.operation.id() == operation) cancel(probe_);
    });
}

void session::probe_call::on_result() {
    if (response.failure == http_client::fault::none) return operation.complete(sdk::status::done);
    operation.complete(response.failure == http_client::fault::cancelled ? sdk::status::cancelled : sdk::status::rejected,
                       describe_failure(*this));
}

std::string describe_failure(const http_client::transfer& failed) { return describe_failure(failed.request.url, failed.response); }

std::string describe_failure(std::string_view request_url, const http_client::response& response) {
    if (response.error_names_server) return response.error;
    const auto url = boost::urls::parse_uri(request_url);
    std::string text = url ? sdk::join(url->scheme(), "://", url->encoded_host_and_port(), ": ") : "";
    if (response.is_success() && response.was_repeated && response.error.empty()) return text + "the connection closed without a response";
    if (response.status == 0 || response.is_success()) return text + response.error;
    text += sdk::join("status ", response.status, response.status / 100 == 3 ? " (redirects are not followed)" : "",
                      response.body.empty() ? "" : ": ");
    sdk::append_as_utf8(std::string_view(response.body).substr(0, error_body_bytes), text);
    std::ranges::replace_if(
        text, [](unsigned char c) { return c < ' '; }, ' ');
    return text;
}

}  // namespace mqb::http_sink
