// settings: the options that are the same for every broker. A configuration derives from them: `sdk::options(…) + settings::options()`.
#pragma once

#include <mqb/sdk/broker/identity.hpp>
#include <mqb/sdk/broker/security.hpp>
#include <mqb/sdk/broker/url.hpp>
#include <mqb/sdk/option.hpp>

#include <unistd.h>
#include <cerrno>
#include <system_error>

namespace mqb::sdk::broker {

struct tls_settings {
    bool required = false, accept_invalid_certs = false;
    std::optional<std::string> ca_file, cert_file, key_file, cert_password;

    static constexpr auto options() {
        using self = tls_settings;
        return sdk::options(
            // The host sets it in a `tls` map that does not have it.
            option("required", &self::required)
                .doc("Any `tls` map enables TLS. With `false`, only `ca_file`, `cert_file` or a TLS scheme in the URL does."),
            option("ca_file", &self::ca_file)
                .doc("A PEM file with the CA certificates that verify the server. The default is the system's trust store."),
            option("cert_file", &self::cert_file).doc("A PEM file with the client certificate."),
            option("key_file", &self::key_file).doc("A PEM file with the private key of the client certificate."),
            option("cert_password", &self::cert_password).secret().doc("The password of the private key."),
            option("accept_invalid_certs", &self::accept_invalid_certs)
                .by_default(false)
                .doc("Disables verification of the server's certificate and host name."));
    }
    bool is_on() const noexcept { return required || ca_file || cert_file; }
};

enum class no_response_policy { retry, fail };

struct settings {
    std::optional<std::string> username, password;
    tls_settings tls;
    int connect_timeout_ms = 0;
    bool source_metadata = false, request_reply = false;
    std::uint32_t request_timeout_ms = 0;
    id_policy message_id_header = id_policy::automatic;
    json_value secret_files = {};  // for reread_secrets
    no_response_policy on_no_response = no_response_policy::retry;

    // In groups, for a protocol that has not all of them.
    static constexpr auto login_options() {
        return sdk::options(option("username", &settings::username).doc("The user name for authentication."),
                            option("password", &settings::password).secret().doc("The password for authentication."));
    }
    static constexpr auto connection_options() {
        return sdk::options(
            option("tls", &settings::tls)
                .doc("TLS settings: `required`, `ca_file`, `cert_file`, `key_file`, `cert_password` and `accept_invalid_certs`."),
            option("connect_timeout", &settings::connect_timeout_ms)
                .duration()
                .by_default(4000)
                .at_least(1)
                .doc("The timeout for each step of connecting."));
    }
    static constexpr auto source_options() {
        return sdk::options(option("source_metadata", &settings::source_metadata)
                                .by_default(false)
                                .consumer_only()
                                .doc("Adds `mqb.src.…` metadata that describes each message's origin."));
    }
    static constexpr auto request_options() {
        return sdk::options(option("request_reply", &settings::request_reply)
                                .by_default(false)
                                .publisher_only()
                                .doc("Sends each message as a request. It counts as delivered when its response arrives."),
                            option("request_timeout", &settings::request_timeout_ms)
                                .duration()
                                .by_default(30000)
                                .at_least(1)
                                .publisher_only()
                                .doc("How long a request waits for its response."),
                            option("on_no_response", &settings::on_no_response)
                                .by_default("retry")
                                .value("retry", no_response_policy::retry)
                                .value("fail", no_response_policy::fail)
                                .publisher_only()
                                .doc("Sets what happens to a request that times out. `fail` applies the route's error policy."));
    }
    static constexpr auto options() {
        return login_options() + connection_options() + source_options() + request_options() +
               sdk::options(
                   option("message_id_header", &settings::message_id_header)
                       .by_default("auto")
                       .value("auto", id_policy::automatic)
                       .value("always", id_policy::always)
                       .value("never", id_policy::never)
                       .publisher_only()
                       .doc("Whether the message id is sent as a header. `auto` omits ids that were derived from a log position."));
    }

    // For the check() of a configuration. Throws bad_config.
    void check_shared() const {
        if (tls.cert_file.has_value() != tls.key_file.has_value()) throw bad_config("tls: cert_file and key_file must be set together");
    }
    // Before connecting, since client libraries do not say which file they miss. Throws bad_config.
    void check_files() const {
        for (const auto* file : {&tls.ca_file, &tls.cert_file, &tls.key_file})
            if (*file && ::access((*file)->c_str(), R_OK) != 0)
                throw bad_config("tls: cannot read '", **file, "': ", std::generic_category().message(errno));
    }
    bool uses_tls(const broker::url& server) const noexcept { return server.has_tls || tls.is_on(); }
    // For constructors. sends_secret: the client logs in with a password or token.
    void warn_of_exposure(host_ref host, const broker::url& server, bool sends_secret) const {
        warn_of_exposure(host, server.address(), encryption_if(uses_tls(server)), sends_secret);
    }
    // The same where more than the URL's scheme and `tls` decides on TLS.
    void warn_of_exposure(host_ref host, std::string_view server, encryption mode, bool sends_secret) const {
        broker::warn_of_exposure(host, {server, mode, tls.accept_invalid_certs, sends_secret});
    }
    // exposes_secret: a password or token goes to `server` without TLS. Otherwise TLS is taken to be on, so prefer warn_of_exposure.
    void warn_of_risks(host_ref host, std::string_view server, bool exposes_secret) const {
        warn_of_exposure(host, server, encryption_if(!exposes_secret), exposes_secret);
    }
};

// Whether a TLS error is about a certificate, which needs an operator. Other TLS errors, such as a connection that ends during the
// handshake, are retryable.
inline bool is_certificate_error(std::string_view text) noexcept {
    for (const std::string_view word : {"ertificate", "verif", "mismatch", "unknown ca"})
        if (text.find(word) != text.npos) return true;
    return false;
}

}  // namespace mqb::sdk::broker
