// Chooses the URL of an AWS service from the environment and the profile, in the order that AWS's SDKs use.
#pragma once

#include "profile.hpp"

namespace mqb::aws {

// `service` is as in signatures, such as "sqs". Errors: bad_config.
class endpoint_resolver {
public:
    // Without a name, the profile is AWS_PROFILE or "default".
    explicit endpoint_resolver(const std::optional<std::string>& profile_name);

    // The URL that replaces AWS's own, if one is configured.
    std::optional<std::string> custom_url(std::string_view service) const;
    // The host of AWS's own endpoint.
    std::string public_host(std::string_view service, std::string_view region) const;
    // Whether public_host() is a FIPS or dual-stack one.
    bool has_variant() const noexcept { return uses_fips_ || uses_dual_stack_; }

private:
    std::optional<std::string> setting(const std::string& name) const;
    bool is_enabled(const char* variable, const std::string& name) const;

    std::string profile_name_;
    parameters profile_;
    bool uses_fips_, uses_dual_stack_;
};

}  // namespace mqb::aws
