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
    auto operator<=>(const destination&) const = default;
};

struct config {
    std::optional<std::string> endpoint, service_name, headers, ca_file;
    std::optional<double> sample_ratio;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(option("endpoint", &config::endpoint)
                                .not_empty()
                                .doc("The collector, as `http://HOST:4318`. Without one, here or in the environment, nothing is traced."),
                            option("service_name", &config::service_name).not_empty().doc("Unset: `mqbridge`."),
                            option("headers", &config::headers).secret().doc("For the collector: `NAME=VALUE,…`."),
                            option("ca_file", &config::ca_file)
                                .not_empty()
                                .doc("PEM of who has signed its certificate. Unset: those that the system trusts."),
                            option("sample_ratio", &config::sample_ratio)
                                .at_least(0)
                                .at_most(1)
                                .doc("Of the traces that begin here; others are sampled as their parent. Unset: 1."));
    }

    // All throw bad_config.
    void check(std::uint32_t) const { where(), ratio(); }
    destination where() const;
    double ratio() const;
};

}  // namespace mqb::otel
