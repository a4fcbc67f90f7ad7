// The options of a tcp::connection. A plugin's configuration derives from `settings<PORT>`.
#pragma once

#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/broker/url.hpp>

namespace mqb::tcp {

struct connection_settings : sdk::broker::settings {
    std::string url;
    std::uint64_t max_message_bytes = 0;
    std::uint16_t default_port = 0;

    static constexpr auto options() {
        using self = connection_settings;
        const auto server = sdk::option("url", &self::url)
                                .required()
                                .uri_authority()
                                .doc("The server, as `host` or `host:port`. The prefix `tls://` enables TLS.");
        const auto timeout = sdk::option("request_timeout", &self::request_timeout_ms)
                                 .duration()
                                 .by_default(30'000)
                                 .at_least(1)
                                 .doc("How long each read or write may take before the connection counts as lost.");
        const auto limit = sdk::option("max_message_bytes", &self::max_message_bytes)
                               .size()
                               .by_default("64 MiB")
                               .at_least(1024)
                               .doc("The size of the largest line or payload that the server may send. A larger one fails the route.");
        return sdk::options(server) + connection_options() + sdk::options(timeout, limit);
    }

    // Both throw bad_config.
    void check(std::uint32_t /*side*/) const {
        check_shared();
        static_cast<void>(server());
    }
    [[nodiscard]] sdk::broker::url server() const {
        const sdk::broker::scheme schemes[] = {{"tcp", default_port, false}, {"tls", default_port, true}};
        sdk::broker::url parsed(url, schemes);
        if (parsed.user || !parsed.path.empty() || !parsed.parameters.empty())
            throw sdk::bad_config("url: expected only a host and a port, such as localhost:", default_port);
        parsed.has_tls = uses_tls(parsed);
        if (tls.accept_invalid_certs && !parsed.has_tls)
            throw sdk::bad_config("tls.accept_invalid_certs has no effect without TLS; remove tls.required: false");
        return parsed;
    }
};

template <std::uint16_t DefaultPort>
struct settings : connection_settings {
    settings() { default_port = DefaultPort; }
};

}  // namespace mqb::tcp
