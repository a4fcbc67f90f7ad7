#include "http_auth/settings.hpp"

#include "http_auth/methods.hpp"
#include "net/headers.hpp"

namespace mqb::http_auth {

namespace {

void check_login(const login_settings& login) {
    http_sink::check_url("auth.login.url", login.url);
    try {
        (void)sdk::parse_json(login.body);
    } catch (const sdk::json_error& error) { throw sdk::bad_config("auth.login.body: invalid JSON at byte ", error.offset); }
    if (login.expires_at && login.expires_in) throw sdk::bad_config("auth.login: set only one of expires_at and expires_in");
    const auto check_pointer = [](std::string_view name, const std::optional<std::string>& pointer) {
        if (pointer && !pointer->starts_with('/')) throw sdk::bad_config("auth.login.", name, ": expected a JSON pointer such as /", name);
    };
    check_pointer("token", login.token);
    check_pointer("expires_at", login.expires_at);
    check_pointer("expires_in", login.expires_in);
}

void check_sigv4(const sigv4_settings& keys) {
    if (keys.access_key.has_value() != keys.secret_key.has_value())
        throw sdk::bad_config("auth.aws_sigv4: access_key and secret_key must be set together");
    if (keys.session_token && !keys.access_key) throw sdk::bad_config("auth.aws_sigv4.session_token: needs access_key and secret_key");
    if (!net::is_header_value(keys.region + keys.service + keys.access_key.value_or("") + keys.session_token.value_or("")))
        throw sdk::bad_config("auth.aws_sigv4: a value contains a control character");
}

}  // namespace

void settings::check_with(const http_sink::settings& endpoint, const http_sink::server& destination) const {
    if (oauth2 && endpoint.oauth2)
        throw sdk::bad_config("oauth2: is another name for \"auth.oauth2\", which is also set; remove one of them");
    const int methods = int{oauth2 || endpoint.oauth2} + int{aws_sigv4.has_value()} + int{login.has_value()};
    if (methods > 1) throw sdk::bad_config("auth: set only one of oauth2, aws_sigv4 and login");
    if (methods == 1 && endpoint.fixed_headers(destination).view().get("authorization"))
        throw sdk::bad_config("auth: another option also sets the Authorization header; remove one of them");
    if (oauth2) http_sink::check_url("auth.oauth2.token_url", oauth2->token_url);
    if (aws_sigv4) check_sigv4(*aws_sigv4);
    if (login) check_login(*login);
}

std::unique_ptr<http_sink::authenticator> settings::make_authenticator(const http_sink::authenticator::context& context) const {
    if (oauth2) return http_sink::make_oauth2_authenticator(*oauth2, context);
    if (aws_sigv4) return make_sigv4(*aws_sigv4, context);
    if (login) return make_login(*login, context);
    return nullptr;
}

}  // namespace mqb::http_auth
