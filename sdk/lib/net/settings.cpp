#include "net/settings.hpp"

#include "net/headers.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/broker/security.hpp>

#include <openssl/crypto.h>
#include <boost/url/parse.hpp>

#include <algorithm>

namespace mqb::net {

void tls_settings::check_server(bool has_tls_scheme) const {
    if ((required || has_tls_scheme || ca_file || cert_file || key_file) && !(cert_file && key_file))
        throw sdk::bad_config("tls: a listener with TLS needs cert_file and key_file");
    if (accept_invalid_certs) throw sdk::bad_config("tls.accept_invalid_certs applies only to clients; remove it");
}

void tls_settings::check_client(bool has_tls_scheme) const {
    if (cert_file.has_value() != key_file.has_value()) throw sdk::bad_config("tls: cert_file and key_file must be set together");
    if (!has_tls_scheme && (required || ca_file || cert_file))
        throw sdk::bad_config("tls is configured, but the URL has no TLS scheme; use https:// or wss://");
}

std::optional<settings::login> settings::basic_login() const {
    if (basic_auth.is(sdk::json_kind::null)) {
        if (basic_username && basic_password) return login{*basic_username, *basic_password};
        if (basic_username || basic_password) throw sdk::bad_config("username and password must be set together");
        return std::nullopt;
    }
    if (basic_username || basic_password)
        throw sdk::bad_config(basic_username ? "username" : "password", ": cannot be combined with \"basic_auth\"; remove one of them");
    const bool is_pair = basic_auth.items.size() == 2;
    const sdk::json_value* const user = is_pair ? basic_auth.items.data() : basic_auth.find("0");
    const sdk::json_value* const password = is_pair ? &basic_auth.items[1] : basic_auth.find("1");
    if (user == nullptr || password == nullptr) throw sdk::bad_config("basic_auth: expected [user, password]");
    return login{user->text, password->text};
}

std::vector<std::string> settings::authorizations() const {
    std::vector<std::string> all;
    if (const auto basic = basic_login()) all.push_back(basic_authorization(basic->username, basic->password));
    if (token) {
        if (!is_header_value(*token)) throw sdk::bad_config("token: the token contains a control character");
        all.push_back("Bearer " + *token);
    }
    return all;
}

std::vector<std::string> settings::accepted_authorizations() const {
    std::vector<std::string> accepted = authorizations();
    if (const auto basic = basic_login(); basic && basic->password.empty()) accepted.front() = "Basic ";
    return accepted;
}

void settings::warn_of_risks(sdk::host_ref log, std::string_view host, bool has_tls, bool sends_credentials) const {
    const sdk::broker::encryption mode = sdk::broker::encryption_if(has_tls);
    sdk::broker::warn_of_exposure(log, {host, mode, tls.accept_invalid_certs, sends_credentials, "use https:// or wss://"});
}

std::string absolute_path(std::string_view path) { return path.starts_with('/') ? std::string(path) : sdk::join('/', path); }

void check_path(std::string_view path) {
    const std::string absolute = absolute_path(path);
    const bool is_url = !path.starts_with('/') && base::has_scheme(path);
    if (is_url || path.find('?') != std::string_view::npos || !boost::urls::parse_origin_form(absolute))
        throw sdk::bad_config("path: expected a path such as /orders, without a query and with special characters percent-encoded");
}

void check_custom_header(std::string_view name, std::string_view value) {
    std::string lower;
    assign_lower_case(lower, name);
    if (!is_token(name)) throw sdk::bad_config("headers: \"", name, "\" is not a valid header name");
    if (lower != "host" && is_connection_header(lower)) throw sdk::bad_config("headers: ", name, " is set by the endpoint; remove it");
    if (!is_header_value(value) || value.size() > (32U << 10))
        throw sdk::bad_config("headers.", name, ": the value contains a control character or exceeds 32 KiB");
}

std::string basic_authorization(std::string_view user, std::string_view password) {
    std::string value = "Basic ";
    sdk::append_base64(value, sdk::join(user, ':', password));
    return value;
}

bool equals_secret(std::string_view given, std::string_view secret) noexcept {
    return given.size() == secret.size() && CRYPTO_memcmp(given.data(), secret.data(), secret.size()) == 0;
}

bool is_authorized(std::string_view header, const std::vector<std::string>& accepted) noexcept {
    return accepted.empty() || std::ranges::any_of(accepted, [&](std::string_view expected) {
               const std::size_t space = expected.find(' ');
               if (space + 1 == expected.size()) return false;  // an empty credential
               return equals_ignoring_case(header.substr(0, space), expected.substr(0, space)) &&
                      equals_secret(header.substr(space), expected.substr(space));
           });
}

std::string_view challenge_for(const std::vector<std::string>& accepted) noexcept {
    return accepted.front().starts_with("Basic") ? R"(Basic realm="mqbridge")" : "Bearer";
}

}  // namespace mqb::net
