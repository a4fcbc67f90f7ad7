// Finds AWS credentials in the order that AWS's SDKs use, and renews temporary ones before they expire.
#pragma once

#include "http_client/blocking_client.hpp"
#include "settings.hpp"
#include "signature.hpp"

#include <mqb/sdk/host.hpp>

namespace mqb::aws {

// Threads: one. Errors: bad_config if no source is configured or one refuses, disconnected if one cannot be reached.
class credential_provider {
public:
    // `with` must outlive it.
    credential_provider(sdk::host_ref host, const settings& with, std::string region);

    // `now` is the service's time. Blocks while it renews.
    const credentials& current(wall_clock::time_point now);
    // The service has reported that they are expired.
    void invalidate() noexcept { current_.reset(); }
    // The service has refused a request that was signed with `used`. Reads keys without an expiry again, and returns whether the next
    // request will have other credentials.
    bool has_replaced(const credentials& used, wall_clock::time_point now);

private:
    credentials find(wall_clock::time_point now);
    std::optional<credentials> from_profile(const std::string& name, wall_clock::time_point now, int depth);
    credentials from_web_identity(const std::string& role, const std::string& token_file, const std::string& session);
    credentials assume_role(parameters call, const credentials* caller, wall_clock::time_point now);
    std::optional<credentials> from_container();
    std::optional<credentials> from_instance();
    http_client::response ask_metadata(std::string_view method, const std::string& url, std::string_view header, std::string_view value);

    sdk::host_ref host_;
    const settings& settings_;
    const std::string region_;
    http_client::blocking_client sts_, metadata_;  // a metadata service is never reached through a proxy
    std::optional<credentials> current_;
    wall_clock::time_point renewal_;
};

// host[:port] of a URL.
std::string authority_of(std::string_view url);
// An RFC 3339 time.
std::optional<wall_clock::time_point> parse_time(const std::string& text);

}  // namespace mqb::aws
