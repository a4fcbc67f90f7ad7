#include "endpoints.hpp"

#include <mqb/base/text.hpp>
#include <mqb/sdk/status.hpp>

#include <strings.h>
#include <algorithm>

namespace mqb::aws {

endpoint_resolver::endpoint_resolver(const std::optional<std::string>& profile_name)
    : profile_name_(profile_name.value_or(environment({"AWS_PROFILE"}).value_or("default"))),
      profile_(read_profile(profile_name_).value_or(parameters{})), uses_fips_(is_enabled("AWS_USE_FIPS_ENDPOINT", "use_fips_endpoint")),
      uses_dual_stack_(is_enabled("AWS_USE_DUALSTACK_ENDPOINT", "use_dualstack_endpoint")) {}

std::optional<std::string> endpoint_resolver::setting(const std::string& name) const {
    const auto found = profile_.find(name);
    if (found == profile_.end() || found->second.empty()) return {};
    return found->second;
}

bool endpoint_resolver::is_enabled(const char* variable, const std::string& name) const {
    const std::string value = environment({variable}).value_or(setting(name).value_or(""));
    return ::strcasecmp(value.c_str(), "true") == 0;
}

std::optional<std::string> endpoint_resolver::custom_url(std::string_view service) const {
    if (is_enabled("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "ignore_configured_endpoint_urls")) return {};
    const std::string variable = "AWS_ENDPOINT_URL_" + base::upper_case(service);
    if (auto url = environment({variable.c_str(), service == "s3" ? "AWS_ENDPOINT" : variable.c_str(), "AWS_ENDPOINT_URL"})) return url;
    if (const std::optional<std::string> section = setting("services")) {
        const std::optional<parameters> services = read_services(*section);
        if (!services)
            throw sdk::bad_config("the AWS profile \"", profile_name_, "\" refers to [services ", *section, "], which does not exist");
        const auto url = services->find(sdk::join(service, ".endpoint_url"));
        if (url != services->end() && !url->second.empty()) return url->second;
    }
    return setting("endpoint_url");
}

std::string endpoint_resolver::public_host(std::string_view service, std::string_view region) const {
    const bool is_s3 = service == "s3", is_china = region.starts_with("cn-");
    // In GovCloud, the ordinary endpoints of SQS, SNS and STS are the FIPS ones.
    const bool is_always_fips = region.starts_with("us-gov-") && !is_s3 && !uses_dual_stack_;
    std::string host(service);
    if (uses_fips_ && !is_always_fips) host += "-fips";
    if (uses_dual_stack_ && is_s3) host += ".dualstack";
    const char* domain = is_china ? "amazonaws.com.cn" : "amazonaws.com";
    if (uses_dual_stack_ && !is_s3) domain = is_china ? "api.amazonwebservices.com.cn" : "api.aws";
    return sdk::join(host, '.', region, '.', domain);
}

}  // namespace mqb::aws
