// The options of every endpoint that calls an AWS service.
#pragma once

#include <atomic>
#include <chrono>
#include <mqb/sdk/broker/settings.hpp>

namespace mqb::aws {

// What an endpoint keeps across its connections.
struct endpoint_state {
    std::atomic<bool> is_interrupted = false;            // another thread sets it to end a wait
    std::chrono::system_clock::duration clock_offset{};  // the service's time minus this machine's
    bool drains = false;
    bool has_logged_in = false;

    // Whether a refused login is an outage, as during a rotation, instead of an error in the configuration.
    bool waits_for_login() const noexcept { return has_logged_in && !drains; }
};

struct settings : sdk::broker::settings {
    std::optional<std::string> region, endpoint_url, access_key, secret_key, session_token, profile;

    static constexpr auto service_options() {
        using sdk::option;
        return sdk::options(option("region", &settings::region)
                                .not_empty()
                                .doc("The AWS region, if it is not in the address, the environment or the profile."),
                            option("endpoint_url", &settings::endpoint_url)
                                .not_empty()
                                .doc("The URL of a compatible service or a private endpoint, instead of AWS's public one."),
                            option("access_key", &settings::access_key)
                                .not_empty()
                                .doc("The access key id. Without it, credentials come from the environment, a profile or a role."),
                            option("secret_key", &settings::secret_key)
                                .not_empty()
                                .secret()
                                .doc("The secret access key that belongs to `access_key`."),
                            option("session_token", &settings::session_token)
                                .not_empty()
                                .secret()
                                .doc("The session token of temporary credentials."),
                            option("profile", &settings::profile)
                                .not_empty()
                                .doc("The profile in the AWS configuration files. The default is `AWS_PROFILE`."),
                            option("request_timeout", &sdk::broker::settings::request_timeout_ms)
                                .duration()
                                .by_default(30'000)
                                .at_least(1)
                                .doc("The time limit for one request. For an object, it grows by one second for each 64 kB.")) +
               connection_options();
    }

    void warn_of_service_risks(sdk::host_ref host, std::string_view service) const {
        const bool is_plain = endpoint_url && endpoint_url->starts_with("http://");
        sdk::broker::warn_of_exposure(host, {.server = service,
                                             .tls = sdk::broker::encryption_if(!is_plain),
                                             .accepts_invalid_certs = tls.accept_invalid_certs,
                                             .remedy = "use https:// in endpoint_url"});
    }

    // Throws bad_config.
    void check_service() const {
        check_shared();
        if (access_key.has_value() != secret_key.has_value()) throw sdk::bad_config("access_key and secret_key must be set together");
        if (session_token && !access_key) throw sdk::bad_config("session_token: needs access_key and secret_key");
        if (profile && access_key) throw sdk::bad_config("profile: cannot be combined with access_key");
        if (endpoint_url && !endpoint_url->starts_with("https://") && (tls.is_on() || !endpoint_url->starts_with("http://")))
            throw sdk::bad_config("endpoint_url: must begin with https://", tls.is_on() ? ", because tls is set" : " or http://");
    }
};

}  // namespace mqb::aws
