#include "diagnosis.hpp"

#include "../client.hpp"
#include "msk_iam.hpp"

#include <mqb/sdk/broker/tls_advice.hpp>

namespace mqb::kafka {

namespace {

bool mentions(std::string_view text, std::string_view part) { return text.find(part) != std::string_view::npos; }

void check_token_options(const config& settings) {
    const bool logins[] = {settings.username.has_value(), settings.oauth2.has_value(), settings.token_file.has_value(),
                           settings.msk_iam.has_value()};
    if (std::ranges::count(logins, true) > 1) throw sdk::bad_config("set only one of username, oauth2, token_file and msk_iam");
    if (settings.msk_iam) check_msk_iam(settings);
    if (settings.oauth2) {
        const std::string& url = settings.oauth2.value().token_url;
        if (!url.starts_with("https://") && !url.starts_with("http://"))
            throw sdk::bad_config("oauth2.token_url: must begin with https:// or http://");
    }
    const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
    for (const auto& [name, value] : settings.sasl_extensions) {
        if (!settings.has_token_source()) throw sdk::bad_config("sasl_extensions: needs oauth2, token_file or msk_iam");
        if (name.empty() || name == "auth" || !std::ranges::all_of(name, is_letter))
            throw sdk::bad_config("sasl_extensions: \"", name, "\" is not a valid name: use only letters, and not \"auth\"");
    }
}

}  // namespace

void check_login(const config& settings, rd_kafka_type_t type) {
    check_token_options(settings);
    const configuration effective = configure(settings, type, {});
    const auto property = [&](const char* name) { return property_of(effective.get(), name); };
    const std::string mechanism = property("sasl.mechanisms");
    const bool uses_sasl = property("security.protocol").starts_with("sasl_");
    const bool has_library_tokens =
        property("sasl.oauthbearer.method") == "oidc" || property("enable.sasl.oauthbearer.unsecure.jwt") == "true";
    if (settings.has_token_source()) {
        if (!uses_sasl) throw sdk::bad_config("security.protocol must be sasl_ssl or sasl_plaintext with oauth2, token_file or msk_iam");
        if (mechanism != "OAUTHBEARER") throw sdk::bad_config("oauth2, token_file and msk_iam use OAUTHBEARER; remove sasl.mechanism");
        if (has_library_tokens)
            throw sdk::bad_config(
                "oauth2, token_file and msk_iam supply the token; remove sasl.oauthbearer.method and enable.sasl.oauthbearer.unsecure.jwt");
        if (!property("sasl.oauthbearer.extensions").empty())
            throw sdk::bad_config("sasl.oauthbearer.extensions has no effect with oauth2, token_file or msk_iam; set sasl_extensions");
        return;
    }
    if (!uses_sasl) return;
    if (mechanism == "AWS_MSK_IAM") throw sdk::bad_config("sasl.mechanism AWS_MSK_IAM is for Java clients; remove it and set msk_iam: {}");
    if (mechanism == "OAUTHBEARER" && !has_library_tokens)
        throw sdk::bad_config("sasl.mechanism OAUTHBEARER needs a token; set oauth2, token_file or msk_iam");
    if (mechanism != "PLAIN" && mechanism != "GSSAPI" && mechanism != "OAUTHBEARER" && !mechanism.starts_with("SCRAM-SHA-"))
        throw sdk::bad_config("sasl.mechanism \"", mechanism,
                              "\" is unknown; use PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or GSSAPI");
}

void warn_of_login_risks(sdk::host_ref host, const config& settings, rd_kafka_type_t type) {
    const bool has_tls = property_of(configure(settings, type, {}).get(), "security.protocol").ends_with("ssl");
    settings.warn_of_exposure(host, settings.url, broker::encryption_if(has_tls), false);
    if (settings.oauth2 && settings.oauth2.value().token_url.starts_with("http://"))
        host.warning("oauth2.client_secret is sent without TLS; use https:// in oauth2.token_url");
}

// A connection that ends during the handshake, and an OIDC server that is down, are reported with the same codes as a refusal.
bool is_permanent(rd_kafka_resp_err_t error, std::string_view text) {
    if (error == RD_KAFKA_RESP_ERR__SSL) return broker::is_certificate_error(text);
    if (mentions(text, "Failed to acquire SASL OAUTHBEARER token"))
        return mentions(text, "invalid_") || mentions(text, "unauthorized_client") || mentions(text, "sasl.oauthbearer.config");
    return !mentions(text, "Disconnected") && !mentions(text, "transport failure");
}

std::string listener_hint(const config& settings, std::string_view text) {
    const bool has_login = settings.username || settings.has_token_source();
    // The library reports nothing if a listener closes a connection before its first response.
    if (text.empty()) return has_login || settings.tls.is_on() ? "" : broker::tls_port_advice();
    if ((mentions(text, "ApiVersion") || mentions(text, "APIVERSION_QUERY")) && !mentions(text, "ssl://"))
        return has_login || settings.tls.is_on() ? broker::tls_port_advice("remove security.protocol") : broker::tls_port_advice();
    const bool is_in_handshake = mentions(text, "SSL handshake failed") || mentions(text, "in state SSL_HANDSHAKE") ||
                                 (mentions(text, "SSL connection closed") && !mentions(text, "in state "));
    if (!is_in_handshake || !(mentions(text, "PLAINTEXT") || broker::suggests_plain_port(text))) return {};
    if (!has_login) return broker::plain_port_advice(settings.tls.is_on() ? "remove the option tls" : "remove security.protocol");
    const char* const login = settings.username ? "username" : settings.oauth2 ? "oauth2" : settings.token_file ? "token_file" : "msk_iam";
    return sdk::join("; ", login, " enables TLS",
                     broker::plain_port_advice("set security.protocol: sasl_plaintext in consumer_options or producer_options"),
                     ", or remove ", login, " if the listener needs no login");
}

std::string login_hint(std::string_view text) {
    if (mentions(text, "No worthy mechs"))
        return "; Kerberos, the default sasl.mechanism, needs the GSSAPI module of Cyrus SASL (Debian: libsasl2-modules-gssapi-mit)";
    if (mentions(text, "GSSAPI Error"))
        return "; Kerberos needs kinit (Debian: krb5-user), and a valid sasl.kerberos.keytab and sasl.kerberos.principal";
    if (mentions(text, "invalid_token")) return "; check the token's expiry, issuer and audience";
    if (mentions(text, "SCRAM") && rd_kafka_version() < 0x02060100)
        return sdk::join("; Kafka 4 refuses every SCRAM login from librdkafka before 2.6.1, and this is ", rd_kafka_version_str(),
                         ": build the plugin with ./dev, which links a current one");
    return {};
}

}  // namespace mqb::kafka
