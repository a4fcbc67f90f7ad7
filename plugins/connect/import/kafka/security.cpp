// The TLS and SASL properties of a Java Kafka client.
#include <algorithm>

#include "client.hpp"

namespace mqb::connect_import {
namespace {

constexpr std::string_view jaas_key = "sasl.jaas.config";
constexpr std::string_view jaas_separators = " \t\r\n;";

std::string next_jaas_value(std::string_view& text) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
    const bool is_quoted = text.starts_with('"') || text.starts_with('\'');
    const auto terminators = is_quoted ? text.substr(0, 1) : jaas_separators;
    std::string value;
    std::size_t index = is_quoted ? 1 : 0;
    for (; index < text.size() && terminators.find(text[index]) == std::string_view::npos; ++index) {
        if (text[index] == '\\' && index + 1 < text.size()) ++index;
        value += text[index];
    }
    text.remove_prefix(std::min(index + 1, text.size()));
    return value;
}

/// The options of the login module. Where the JAAS configuration is elsewhere, those that are needed become variables.
class jaas_options {
public:
    explicit jaas_options(client_properties& client) : client_(client) {
        const auto config = client.take(jaas_key);
        std::string_view text = config;
        for (auto equals = text.find('='); equals != std::string_view::npos; equals = text.find('=')) {
            const auto words = trim(text.substr(0, equals));
            text.remove_prefix(equals + 1);
            values_[words.substr(words.find_last_of(jaas_separators) + 1)] = next_jaas_value(text);
        }
    }

    [[nodiscard]] const std::map<std::string, std::string>& values() const { return values_; }
    [[nodiscard]] bool has(const std::string& name) const { return values_.contains(name); }
    std::string text(const std::string& name) { return has(name) ? literal(values_[name]) : secret(name); }
    std::string secret(const std::string& name) { return client_.variable(jaas_key, name, "the " + name + " in"); }

private:
    client_properties& client_;
    std::map<std::string, std::string> values_;
};

void translate_trust(client_properties& client, node& tls) {
    const auto location = client.take("ssl.truststore.location");
    const bool is_pem = client.take("ssl.truststore.type") == "PEM";
    constexpr std::string_view meaning = "the path of a PEM file with the certificates in";
    if (!client.take("ssl.truststore.certificates").empty())
        tls["ca_file"] = client.variable("ssl.truststore.certificates", "ca_file", meaning);
    else if (!location.empty())
        tls["ca_file"] = is_pem ? literal(location) : client.variable("ssl.truststore.location", "ca_file", meaning);
    client.take("ssl.truststore.password");
}

void translate_identity(client_properties& client, node& tls) {
    const auto location = client.take("ssl.keystore.location");
    const bool is_pem = client.take("ssl.keystore.type") == "PEM";
    const bool is_inline = !client.take("ssl.keystore.key").empty();
    const bool has_password = !client.take("ssl.key.password").empty();
    client.take("ssl.keystore.password");
    client.take("ssl.keystore.certificate.chain");
    if (is_pem && !location.empty()) {
        tls["cert_file"] = literal(location);
        tls["key_file"] = literal(location);
        if (has_password) tls["cert_password"] = client.variable("ssl.key.password", "key_password", "the value of");
    } else if (is_inline || !location.empty()) {
        const auto* name = is_inline ? "ssl.keystore.key" : "ssl.keystore.location";
        tls["cert_file"] = client.variable(name, "cert_file", "the path of a PEM file with the certificate of");
        tls["key_file"] = client.variable(name, "key_file", "the path of a PEM file with the unencrypted key of");
    }
}

void translate_oauth(client_properties& client, jaas_options& jaas, node& endpoint) {
    constexpr std::string_view url_key = "sasl.oauthbearer.token.endpoint.url";
    const auto url = client.take(url_key);
    if (url.empty()) client.refuse(url_key, "is required for OAUTHBEARER");
    if (url.find('@') != std::string::npos) {
        client.refuse(url_key, "must not contain credentials");
    } else if (url.starts_with("file:")) {
        endpoint["token_file"] = literal(url.substr(url.starts_with("file://") ? 7 : 5));
    } else {
        node& oauth = endpoint["oauth2"];
        oauth["token_url"] = literal(url);
        oauth["client_id"] = jaas.text("clientId");
        oauth["client_secret"] = jaas.secret("clientSecret");
        if (jaas.has("scope")) oauth["scope"] = jaas.text("scope");
        if (jaas.has("audience")) oauth["parameters"]["audience"] = jaas.text("audience");
    }
    constexpr std::string_view extension = "extension_";
    for (const auto& [name, value] : jaas.values())
        if (name.starts_with(extension)) endpoint["sasl_extensions"][name.substr(extension.size())] = literal(value);
}

void translate_sasl(client_properties& client, node& endpoint) {
    const auto mechanism =
        client.take_choice("sasl.mechanism", "GSSAPI", {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "AWS_MSK_IAM", "GSSAPI"});
    jaas_options jaas(client);
    for (const std::string option : {"awsRoleArn", "tokenauth"})
        if (jaas.has(option)) client.refuse(jaas_key, "its option " + option + " is not supported");
    if (mechanism == "OAUTHBEARER") {
        translate_oauth(client, jaas, endpoint);
    } else if (mechanism == "AWS_MSK_IAM") {
        node& iam = endpoint["msk_iam"];
        if (jaas.has("awsProfileName")) iam["profile"] = jaas.text("awsProfileName");
    } else if (mechanism == "GSSAPI") {
        node& options = client.native_options(endpoint);
        options["security.protocol"] = "sasl_ssl";
        options["sasl.mechanism"] = mechanism;
        options["sasl.kerberos.principal"] = jaas.text("principal");
        options["sasl.kerberos.keytab"] = jaas.text("keyTab");
        const auto service = client.take("sasl.kerberos.service.name", jaas.has("serviceName") ? jaas.text("serviceName") : "kafka");
        if (service != "kafka") options["sasl.kerberos.service.name"] = service;
    } else {
        endpoint["username"] = jaas.text("username");
        endpoint["password"] = jaas.secret("password");
        if (mechanism != "PLAIN") client.native_options(endpoint)["sasl.mechanism"] = mechanism;
    }
}

}  // namespace

void translate_security(client_properties& client, node& endpoint) {
    const auto protocol = client.take_choice("security.protocol", "PLAINTEXT", {"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"});
    if (protocol.starts_with("SASL")) translate_sasl(client, endpoint);
    if (protocol == "SASL_PLAINTEXT") client.native_options(endpoint)["security.protocol"] = "sasl_plaintext";
    if (protocol.ends_with("SSL")) {
        node& tls = endpoint["tls"];
        tls["required"] = true;
        translate_trust(client, tls);
        translate_identity(client, tls);
        constexpr std::string_view host_check = "ssl.endpoint.identification.algorithm";
        if (client.take(host_check, "https").empty()) client.native_options(endpoint)[host_check] = "none";
    }
    client.ignore({"ssl.*", "sasl.*", "security.providers"});
}

}  // namespace mqb::connect_import
