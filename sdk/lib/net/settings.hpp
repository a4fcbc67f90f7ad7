// Options that HTTP and WebSocket endpoints share: TLS for servers and clients, and authentication.
#pragma once

#include <mqb/sdk/option.hpp>

namespace mqb::net {

struct tls_settings {
    bool required = false, accept_invalid_certs = false;
    std::optional<std::string> ca_file, cert_file, key_file, cert_password;

    static constexpr auto options() {
        using sdk::option;
        using self = tls_settings;
        return sdk::options(
            // The host sets it in a `tls` map that does not have it.
            option("required", &self::required)
                .doc("Any `tls` map requires TLS: a listener needs `cert_file`, and a client a URL with a TLS scheme. `false` lifts that."),
            option("ca_file", &self::ca_file)
                .warns(R"([{"null":true,"sides":["consumer"],"text":"has no value, so a listener requires no client certificate"}])")
                .doc(
                    "A PEM file with CA certificates. A listener then requires client certificates that they signed. A client verifies the "
                    "server with them instead of the system's trust store."),
            option("cert_file", &self::cert_file).doc("A PEM file with this endpoint's certificate chain."),
            option("key_file", &self::key_file).doc("A PEM file with the certificate's private key."),
            option("cert_password", &self::cert_password).secret().doc("The password of the private key."),
            option("accept_invalid_certs", &self::accept_invalid_certs)
                .by_default(false)
                .doc("Makes a client skip the verification of the server's certificate and host name."));
    }
    bool operator==(const tls_settings&) const = default;

    // Both throw bad_config.
    void check_server(bool has_tls_scheme) const;
    void check_client(bool has_tls_scheme) const;
};

struct settings {
    tls_settings tls;
    sdk::json_value basic_auth;
    std::optional<std::string> basic_username, basic_password, token;

    static constexpr std::string_view basic_auth_rules =
        R"([{"empty_item":true,"sides":["consumer"],"without":["mode"],"text":"has an empty password, which matches no request"})"
        R"(,{"empty_item":true,"with":{"mode":"listen"},"text":"has an empty password, which matches no request"}])";
    static constexpr std::string_view password_rules =
        R"([{"is":"","sides":["consumer"],"without":["mode"],"text":"is empty, so it matches no request"})"
        R"(,{"is":"","with":{"mode":"listen"},"text":"is empty, so it matches no request"}])";

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("tls", &settings::tls)
                .doc("TLS settings: `required`, `ca_file`, `cert_file`, `key_file`, `cert_password` and `accept_invalid_certs`."),
            option("basic_auth", &settings::basic_auth)
                .warns(basic_auth_rules)
                .schema(R"("type":["array","object"],"items":{"type":"string"},"additionalProperties":{"type":"string"})")
                .secret()
                .doc("`[user, password]` for basic authentication. A listener requires them, and a client sends them."),
            option("username", &settings::basic_username).doc("The user name for basic authentication."),
            option("password", &settings::basic_password).warns(password_rules).secret().doc("The user's password."),
            option("token", &settings::token)
                .not_empty()
                .secret()
                .doc("A token for bearer authentication. A listener requires it, and a client sends it."));
    }

    // The values of the Authorization header for the configured credentials. Throws bad_config.
    std::vector<std::string> authorizations() const;
    // The same for a listener. Credentials with an empty password become a value that no request matches.
    std::vector<std::string> accepted_authorizations() const;
    // For a client that connects to `host`.
    void warn_of_risks(sdk::host_ref log, std::string_view host, bool has_tls, bool sends_credentials) const;

private:
    struct login {
        std::string_view username, password;
    };
    // From `username` and `password`, or from `basic_auth`. Throws bad_config.
    std::optional<login> basic_login() const;
};

// The option `path` may omit its leading slash.
std::string absolute_path(std::string_view path);
// For the options `path` and `headers`. Both throw bad_config.
void check_path(std::string_view path);
void check_custom_header(std::string_view name, std::string_view value);

std::string basic_authorization(std::string_view user, std::string_view password);

// Compares in a time that does not depend on the content.
bool equals_secret(std::string_view given, std::string_view secret) noexcept;

// True if `accepted` is empty or contains the value of this Authorization header. The scheme's letter case does not matter.
bool is_authorized(std::string_view header, const std::vector<std::string>& accepted) noexcept;

// The value of WWW-Authenticate for a request that is not authorized.
std::string_view challenge_for(const std::vector<std::string>& accepted) noexcept;

}  // namespace mqb::net
