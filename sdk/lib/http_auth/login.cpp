// A bearer token from the JSON response to a login request.
#include "http_auth/methods.hpp"
#include "net/headers.hpp"

#include <boost/json/parse.hpp>

namespace mqb::http_auth {

namespace {

// Some servers send a number as a string.
std::optional<double> seconds_at(const boost::json::value& document, const std::optional<std::string>& pointer) {
    if (!pointer) return std::nullopt;
    boost::system::error_code error;
    const boost::json::value* const value = document.find_pointer(*pointer, error);
    if (value == nullptr) return std::nullopt;
    if (value->is_number()) return value->to_number<double>();
    if (value->is_string()) return std::strtod(value->get_string().c_str(), nullptr);
    return std::nullopt;
}

class login_authenticator final : public http_sink::authenticator, private http_client::transfer {
public:
    login_authenticator(const login_settings& config, context owner) : config_(config), owner_(std::move(owner)) {
        request.method = "POST";
        request.headers.text("content-type", "application/json").text("accept", "application/json");
        request.timeout = owner_.timeout;
        request.max_response_bytes = 1 << 20;
    }

    void prepare() override {
        if (http_client::clock::now() < renewal_) return owner_.on_ready({});
        if (is_running()) return;
        body_ = config_.body;  // a rotation may replace the original during the request
        request.url = config_.url;
        request.body = body_;
        owner_.client.start(*this);
    }

    sdk::metadata_block headers_for(const http_client::request& /*request*/) override {
        sdk::metadata_block headers;
        headers.text("authorization", authorization_);
        return headers;
    }

    bool on_refused(const http_client::transfer& refused) override {
        if (refused.response.status != 401) return false;
        if (net::value_of(refused.request.headers.view(), "authorization") == authorization_) forget();
        return true;
    }

    void forget() override { renewal_ = {}; }

private:
    void on_done() override {
        const std::string problem = read_response();
        owner_.on_ready(problem.empty() ? problem : "auth.login failed: " + problem);
    }

    // Returns what is wrong. The body is not repeated, because it may contain credentials.
    std::string read_response() {
        if (response.failure != http_client::fault::none) return response.error;
        if (!response.is_success()) return sdk::join("status ", response.status);
        boost::system::error_code error;
        const boost::json::value document = boost::json::parse(response.body, error);
        if (error) return "the response is not JSON";
        const boost::json::value* const value = document.find_pointer(config_.token, error);
        std::string_view token;
        if (value != nullptr && value->is_string()) token = value->get_string();
        if (token.empty() || !net::is_header_value(token)) return "the response has no valid token at " + config_.token;
        authorization_ = sdk::join("Bearer ", token);
        renewal_ = renewal_of(document);
        return {};
    }

    // Without a usable expiry, the token lasts until the server refuses it.
    http_client::clock::time_point renewal_of(const boost::json::value& document) const {
        double lifetime = seconds_at(document, config_.expires_in).value_or(0);
        if (const auto expiry = seconds_at(document, config_.expires_at)) lifetime = *expiry - static_cast<double>(std::time(nullptr));
        const bool is_plausible = lifetime > 0 && lifetime < 365 * 86400;
        if (!is_plausible) return http_client::clock::time_point::max();
        const std::chrono::duration<double> use(lifetime - std::min(lifetime / 2, 60.0));
        return http_client::clock::now() + std::chrono::duration_cast<http_client::clock::duration>(use);
    }

    const login_settings& config_;
    const context owner_;
    std::string body_, authorization_;
    http_client::clock::time_point renewal_;
};

}  // namespace

std::unique_ptr<http_sink::authenticator> make_login(const login_settings& config, const http_sink::authenticator::context& owner) {
    return std::make_unique<login_authenticator>(config, owner);
}

}  // namespace mqb::http_auth
