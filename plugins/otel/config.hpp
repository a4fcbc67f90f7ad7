// config: what a route file may say about otel, and what the variables of OpenTelemetry add to it.
#pragma once

#include <mqb/sdk/option.hpp>

#include <map>

namespace mqb::otel {

// Where spans go, and whose they are.
struct destination {
    std::string url;  // empty: nowhere
    std::string ca_file;
    std::map<std::string, std::string> headers, resource;
    std::vector<std::string> secret_paths;  // instances that follow different files need different exporters
    auto operator<=>(const destination&) const = default;
};

struct sampler {
    double ratio = 1;
    bool follows_parent = true;
};

struct tls_settings {
    bool required = false;
    std::optional<std::string> ca_file;

    static constexpr auto options() {
        return sdk::options(
            sdk::option("required", &tls_settings::required).doc("Any `tls` map requires an https URL. `false` lifts that."),
            sdk::option("ca_file", &tls_settings::ca_file)
                .not_empty()
                .doc("A PEM file with the CA certificates that verify the collector."));
    }
};

struct config {
    std::optional<std::string> url, service_name, headers, ca_file;
    tls_settings tls;
    std::optional<double> sample_ratio;
    std::optional<bool> parent_based;
    bool propagate = true;
    sdk::json_value secret_files = {};  // for net::secret_watch

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("url", &config::url)
                .not_empty()
                .doc("The URL of the OpenTelemetry collector, such as `http://HOST:4318`. If neither this option nor the environment sets "
                     "one, nothing is traced."),
            option("service_name", &config::service_name).not_empty().doc("The service name of the spans. The default is `mqbridge`."),
            option("headers", &config::headers).secret().doc("HTTP headers to send to the collector, as `NAME=VALUE,…`."),
            option("ca_file", &config::ca_file)
                .not_empty()
                .doc("A PEM file with the CA certificates that verify the collector. The default is the system's trust store."),
            option("tls", &config::tls).doc("TLS settings: `required` and `ca_file`. They need a `url` that begins with `https://`."),
            option("sample_ratio", &config::sample_ratio)
                .at_least(0)
                .at_most(1)
                .doc("The fraction of new traces that is sampled, from 0 to 1. The default is 1."),
            option("parent_based", &config::parent_based)
                .doc("Whether a span with a parent follows the parent's sampling decision instead of the ratio. The default is `true`, "
                     "except with the sampler `always_off`."),
            option("propagate", &config::propagate)
                .by_default(true)
                .doc("Whether each message gets the `traceparent` of its span as metadata. With `false`, messages stay unchanged."));
    }

    // A wrong option throws bad_config. A wrong variable only adds a warning, because other programs share the environment.
    void check(std::uint32_t side) const;
    destination where(std::vector<std::string>& warnings) const;
    sampler sampling(std::vector<std::string>& warnings) const;
};

}  // namespace mqb::otel
