// The options that HTTP clients share.
#pragma once

#include "codec/compression.hpp"
#include "http_client/oauth2.hpp"
#include "net/settings.hpp"

namespace mqb::http_sink {

// Where an endpoint's requests go.
struct server {
    std::string url;
    std::map<std::string, std::string> credentials = {};  // headers for every request, such as an API key
    std::vector<std::string> other_hosts = {};            // with their ports; each can take the place of the URL's host
};

// Reads one URL, or a list such as `http://a:1/p,http://b:2/p` or `http://a:1,b:2/p`. The library applies it to the URL of a server
// without other hosts. Throws bad_config.
server parse_servers(std::string_view urls);

// The base of an endpoint's configuration, which adds:
//   static constexpr auto options()        its own and any of the groups below; a member without an option keeps its initial value
//   http_sink::server server() const
//   void check(std::uint32_t side) const   which calls check_client(server())
struct settings : net::settings {
    std::map<std::string, std::string> headers;
    std::optional<http_client::oauth2_settings> oauth2;
    std::optional<std::string> proxy, no_proxy;
    std::vector<std::uint16_t> retry_statuses, reject_statuses;
    sdk::json_value secret_files = {};  // for net::secret_watch
    std::uint64_t max_request_bytes = 10 << 20, max_response_bytes = 64 << 20, compression_threshold_bytes = 0;
    std::uint32_t request_timeout_ms = 30000, connect_timeout_ms = 4000, tcp_keepalive_ms = 60000, pool_idle_timeout_ms = 90000;
    codec::compression compression = codec::compression::none;
    bool expect_continue = false, wait_in_outage = false;

    // Part of client_options. `declare(name, member)` returns an option.
    static constexpr auto transport_options(auto declare) {
        return sdk::options(
            declare("proxy", &settings::proxy)
                .secret()
                .doc("The URL of an HTTP or SOCKS proxy. The default comes from `http_proxy` and `https_proxy`; an empty string disables "
                     "that."),
            declare("no_proxy", &settings::no_proxy).doc("Hosts that are reached without the proxy, separated by commas."),
            declare("connect_timeout", &settings::connect_timeout_ms)
                .duration()
                .by_default(4000)
                .at_least(1)
                .doc("The time limit for connecting, including TLS."),
            declare("tcp_keepalive", &settings::tcp_keepalive_ms)
                .duration()
                .by_default(60000)
                .doc("How long a connection is idle before TCP keepalive probes are sent. `0s` disables them."),
            declare("pool_idle_timeout", &settings::pool_idle_timeout_ms)
                .duration()
                .by_default(90000)
                .doc("How long a connection may be idle and still be reused."),
            declare("max_response_bytes", &settings::max_response_bytes)
                .by_default("64 MiB")
                .size()
                .at_least(1)
                .doc("The maximum size of a decompressed response body, or of one item of a stream."),
            declare("retry_statuses", &settings::retry_statuses)
                .at_least(300)
                .at_most(499)
                .doc("HTTP statuses that are retried in addition to 408, 429 and 5xx."));
    }

    static constexpr auto client_options() {
        using sdk::option;
        return sdk::options(
                   option("tls", &settings::tls)
                       .doc("TLS settings: `required`, `ca_file`, `cert_file`, `key_file`, `cert_password` and `accept_invalid_certs`."),
                   option("headers", &settings::headers).secret().doc("Headers that are added to each request."),
                   option("request_timeout", &settings::request_timeout_ms)
                       .duration()
                       .by_default(60000)
                       .at_least(1)
                       .doc("The time limit for one request, including its response.")) +
               transport_options([](std::string_view name, auto member) { return option(name, member); });
    }

    static constexpr auto credential_options() {
        using sdk::option;
        return sdk::options(option("basic_auth", &settings::basic_auth)
                                .schema(R"("type":["array","object"],"items":{"type":"string"},"additionalProperties":{"type":"string"})")
                                .secret()
                                .doc("`[user, password]` for basic authentication."),
                            option("username", &settings::basic_username).doc("The user name for basic authentication."),
                            option("password", &settings::basic_password).secret().doc("The user's password."),
                            option("token", &settings::token).not_empty().secret().doc("A token for bearer authentication."));
    }

    // For an endpoint that has `auth`, as a shorter form of `auth.oauth2`.
    static constexpr auto oauth2_option() {
        return sdk::option("oauth2", &settings::oauth2).doc("Gets a bearer token by the OAuth 2.0 client credentials grant.");
    }

    static constexpr auto output_options(const char* default_compression = "none", const char* default_request_size = "10 MiB") {
        using sdk::option;
        return sdk::options(
            option("compression", &settings::compression)
                .by_default(default_compression)
                .value("none", codec::compression::none)
                .value("gzip", codec::compression::gzip)
                .value("zstd", codec::compression::zstd)
                .value("lz4", codec::compression::lz4)
                .doc("The compression of an output's request bodies."),
            option("max_request_bytes", &settings::max_request_bytes)
                .by_default(default_request_size)
                .size()
                .at_least(1)
                .publisher_only()
                .doc("The maximum size of a request body before compression. A larger batch is split into several requests."),
            option("reject_statuses", &settings::reject_statuses)
                .at_least(300)
                .at_most(599)
                .publisher_only()
                .doc("HTTP statuses that always dead-letter the messages of a request."),
            option("wait_in_outage", &settings::wait_in_outage)
                .by_default(false)
                .publisher_only()
                .doc("Treats a request that gets no response as an outage, which does not count as a delivery attempt."));
    }

    // Throws bad_config. An empty URL stands for one that differs between requests.
    void check_client(const http_sink::server& destination) const;
    // All configured headers, with names in lower case. Throws bad_config.
    sdk::metadata_block fixed_headers(const http_sink::server& destination) const;
    bool is_retryable(int status) const noexcept;
    std::chrono::milliseconds request_timeout() const noexcept { return std::chrono::milliseconds(request_timeout_ms); }
};

// Throws bad_config unless it is an absolute HTTP or HTTPS URL.
void check_url(std::string_view option, std::string_view url);

}  // namespace mqb::http_sink
