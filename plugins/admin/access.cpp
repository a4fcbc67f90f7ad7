#include "access.hpp"

#include "net/headers.hpp"
#include "net/settings.hpp"

#include <mqb/sdk/broker/secrets.hpp>

#include <boost/asio/ip/address.hpp>
#include <boost/url/authority_view.hpp>
#include <boost/url/parse.hpp>

#include <algorithm>

namespace mqb::admin {

namespace {

// A name counts too, because it may resolve to loopback.
bool may_be_loopback(const std::string& host) {
    boost::system::error_code is_name;
    const boost::asio::ip::address address = boost::asio::ip::make_address(host, is_name);
    return is_name || address.is_loopback();
}

}  // namespace

bool is_valid_token(std::string_view token) {
    return token.size() >= config::min_token_size && std::ranges::all_of(token, [](char c) { return c > ' ' && c < '\x7F'; });
}

access_policy::access_policy(const config& with, const std::string& listen_host, std::function<void(std::string_view)> warn)
    : config_(with), warn_(std::move(warn)), checks_host_(may_be_loopback(listen_host) || !with.allowed_hosts.empty()) {
    own_name_ = listen_host;
    if (with.token) authorizations_.push_back("Bearer " + *with.token);
}

bool access_policy::reread_token() const {
    if (config_.secret_files.members.empty()) return true;
    try {
        config current = config_;
        sdk::broker::reread_secrets(current);
        if (!is_valid_token(*current.token))
            throw sdk::bad_config("its file must hold at least 16 printable ASCII characters, without spaces");
        authorizations_.front() = "Bearer " + *current.token;
    } catch (const sdk::failure& error) {
        warn_(sdk::join("requests that need admin.token are refused: ", std::string_view(error.what())));
        return false;
    }
    return true;
}

bool access_policy::is_listed(std::string_view name) const {
    return std::ranges::any_of(config_.allowed_hosts, [&](const std::string& allowed) { return net::equals_ignoring_case(name, allowed); });
}

std::optional<response> access_policy::check_origin(const request& one) const {
    // DNS rebinding needs a name that the attacker controls, so addresses are safe.
    if (checks_host_ && !one.host.empty()) {
        const auto host = boost::urls::parse_authority(one.host);
        const bool is_address =
            host && (host->host_type() == boost::urls::host_type::ipv4 || host->host_type() == boost::urls::host_type::ipv6);
        if (!is_address && !(host && (net::equals_ignoring_case(host->host(), "localhost") ||
                                      net::equals_ignoring_case(host->host(), own_name_) || is_listed(host->host()))))
            return response{403,
                            "The Host header is not a name of this listener. Use localhost, or add the name to admin.allowed_hosts.\n"};
    }
    bool is_foreign = false;
    if (!one.fetch_site.empty()) {
        const bool follows_link = one.method == "GET" && one.fetch_mode == "navigate";
        is_foreign = one.fetch_site != "same-origin" && one.fetch_site != "none" && !follows_link;
    } else if (!one.origin.empty()) {
        const auto origin = boost::urls::parse_uri(one.origin);
        is_foreign = !origin ||
                     !(net::equals_ignoring_case(std::string_view(origin->encoded_host_and_port()), one.host) || is_listed(origin->host()));
    }
    if (is_foreign) return response{403, "Cross-site requests are refused.\n"};
    return {};
}

std::optional<response> access_policy::check_token(const request& one) const {
    if (!has_token()) return response{403, "Dead letters and actions are disabled. Set admin.token and restart the host to enable them.\n"};
    if (!reread_token()) return response{503, "The file of admin.token holds no valid token; see the host's log.\n"};
    if (net::is_authorized(one.authorization, authorizations_)) return {};
    response refusal{401,
                     one.authorization.empty() ? "Send admin.token in the header Authorization: Bearer TOKEN.\n" : "The token is wrong.\n"};
    refusal.extra_header = "WWW-Authenticate: Bearer";
    return refusal;
}

}  // namespace mqb::admin
