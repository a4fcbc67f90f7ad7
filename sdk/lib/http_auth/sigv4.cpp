// AWS Signature Version 4 for any request of a session.
#include "aws/credentials.hpp"
#include "http_auth/methods.hpp"
#include "net/headers.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/thread.hpp>

#include <boost/url/pct_string_view.hpp>

#include <set>

namespace mqb::http_auth {

namespace {

std::string canonical_component(std::string_view text) {
    const auto encoded = boost::urls::make_pct_string_view(text);
    if (!encoded) return base::percent_encoded(text);
    boost::urls::encoding_opts options;
    options.space_as_plus = true;
    return base::percent_encoded(encoded->decode(options));
}

std::string canonical_query(std::string_view query) {
    std::multiset<std::pair<std::string, std::string>> parameters;
    while (!query.empty()) {
        std::string_view parameter = net::pop_element(query, '&');
        if (parameter.empty()) continue;
        const std::string_view name = net::pop_element(parameter, '=');
        parameters.emplace(canonical_component(name), canonical_component(parameter));
    }
    std::string text;
    for (const auto& [name, value] : parameters) text += sdk::join(text.empty() ? "" : "&", name, '=', value);
    return text;
}

// The provider may block, so it runs on `fetcher_`, which is joinable from the start of a fetch until its result has arrived.
class sigv4_authenticator final : public http_sink::authenticator {
public:
    sigv4_authenticator(const sigv4_settings& config, context owner)
        : config_(config), owner_(std::move(owner)), provider_(owner_.host, default_chain_, config.region) {}
    ~sigv4_authenticator() override {
        if (fetcher_.joinable()) fetcher_.join();
    }

    void prepare() override {
        if (config_.access_key) {
            keys_ = {config_.access_key.value(), config_.secret_key.value(), config_.session_token.value_or("")};
            return owner_.on_ready({});
        }
        if (fetcher_.joinable()) return;
        if (!is_refused_ && aws::wall_clock::now() < next_fetch_) return owner_.on_ready({});
        if (std::exchange(is_refused_, false)) provider_.invalidate();
        fetcher_ = sdk::start_thread([this] { fetch(); });
    }

    sdk::metadata_block headers_for(const http_client::request& request) override {
        std::string_view rest = std::string_view(request.url).substr(0, request.url.find('#'));
        rest.remove_prefix(rest.find("//") + 2);
        std::string_view location = net::pop_element(rest, '?');
        const std::string_view authority = net::pop_element(location, '/');
        std::string_view host = net::value_of(request.headers.view(), "host");
        if (host.empty()) host = authority.substr(authority.rfind('@') + 1);
        // Every service but S3 encodes the path a second time.
        std::string path = sdk::join('/', location);
        if (config_.service != "s3") path = base::percent_encoded(path, "/");

        const bool has_body = request.method != "GET" && request.method != "HEAD";
        const std::string hash = aws::sha256_hex(has_body ? request.body : "");
        aws::parameters values{{"host", std::string(host)}, {"x-amz-content-sha256", hash}};
        aws::sign({request.method, path, canonical_query(rest), hash, config_.region, config_.service}, keys_, aws::wall_clock::now(),
                  values);
        sdk::metadata_block headers;
        for (const auto& [name, value] : values) headers.text(name, value);
        return headers;
    }

    bool on_refused(const http_client::transfer& /*refused*/) override {
        is_refused_ = true;
        return !config_.access_key;
    }

    void forget() override {}

private:
    void fetch() {
        aws::credentials keys;
        std::string problem;
        try {
            keys = provider_.current(aws::wall_clock::now());
        } catch (const std::exception& error) { problem = sdk::join("auth.aws_sigv4: ", error.what()); }
        owner_.client.post([this, keys, problem] { on_fetched(keys, problem); });
    }

    // The provider caches credentials and renews them early, so asking it often is cheap.
    void on_fetched(const aws::credentials& keys, const std::string& problem) {
        fetcher_.join();
        keys_ = keys;
        next_fetch_ = {};
        if (problem.empty()) next_fetch_ = aws::wall_clock::now() + std::chrono::seconds(10);
        owner_.on_ready(problem);
    }

    const sigv4_settings& config_;
    const context owner_;
    aws::settings default_chain_{};
    aws::credential_provider provider_;
    aws::credentials keys_;
    aws::wall_clock::time_point next_fetch_;
    std::thread fetcher_;
    bool is_refused_ = false;
};

}  // namespace

std::unique_ptr<http_sink::authenticator> make_sigv4(const sigv4_settings& config, const http_sink::authenticator::context& owner) {
    return std::make_unique<sigv4_authenticator>(config, owner);
}

}  // namespace mqb::http_auth
