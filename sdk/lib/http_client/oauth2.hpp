// Access tokens by the OAuth 2.0 client credentials grant (RFC 6749, section 4.4).
#pragma once

#include "http_client/client.hpp"

#include <mqb/sdk/option.hpp>

namespace mqb::http_client {

struct oauth2_settings {
    std::string token_url, client_id, client_secret, client_auth;
    std::optional<std::string> scope;
    std::map<std::string, std::string> parameters;

    static constexpr auto options() {
        using sdk::option;
        using self = oauth2_settings;
        return sdk::options(option("token_url", &self::token_url).required().not_empty().doc("The URL of the token endpoint."),
                            option("client_id", &self::client_id).required().doc("The client's identifier."),
                            option("client_secret", &self::client_secret).required().secret().doc("The client's secret."),
                            option("scope", &self::scope).doc("The requested scopes, separated by spaces."),
                            option("parameters", &self::parameters).doc("Further parameters of the token request, such as `audience`."),
                            option("client_auth", &self::client_auth)
                                .by_default("basic")
                                .value("basic")
                                .value("body")
                                .doc("Sends the identifier and the secret as basic authentication or in the request body."));
    }
};

// A token, or why there is none.
struct token_result {
    std::string authorization = {};  // the value for the Authorization header; empty after a failure
    std::string error = {};
    bool is_refused = false;  // the client, its secret or the scope is wrong
    bool has_certificate_error = false;
};

// Fetches a token when one is needed and caches it until shortly before it expires. Threads: that of the client.
class token_source final : private transfer {
public:
    using result_callback = std::function<void(const token_result&)>;
    // Gets only the result's `authorization` and `error`.
    using callback = std::function<void(const std::string& authorization, const std::string& error)>;

    // The settings are read for each token request, so they must outlive this object.
    token_source(const oauth2_settings& settings, std::chrono::milliseconds timeout, result_callback on_token);
    token_source(const oauth2_settings& settings, std::chrono::milliseconds timeout, callback on_token);

    // Calls back before it returns if a token is cached. Calls during one token request share a callback.
    void get(client& through);
    // For a token that the server has rejected.
    void invalidate(const std::string& authorization);
    // For settings that have changed.
    void forget_token() noexcept { authorization_.clear(); }

private:
    void on_done() override;
    token_result read_response();

    const oauth2_settings& settings_;
    std::string form_, authorization_;
    clock::time_point renew_at_;
    const result_callback on_token_;
};

}  // namespace mqb::http_client
