#include "net/credential_names.hpp"

#include "net/headers.hpp"

#include <mqb/base/credential_names.hpp>

#include <algorithm>

namespace mqb::net {

namespace {

// Removes the first parameter from a query and returns it, without its separator.
std::string_view pop_parameter(std::string_view& query) noexcept {
    const std::string_view parameter = query.substr(0, query.find('&'));
    query.remove_prefix(std::min(parameter.size() + 1, query.size()));
    return parameter;
}

}  // namespace

bool is_credential_name(std::string_view name) noexcept {
    // The signed tokens with which load balancers pass on a login.
    static constexpr std::string_view login_headers[] = {"x-amzn-oidc-data", "x-amzn-ava-user-context", "x-ms-client-principal"};
    const auto is_named = [name](std::string_view header) { return equals_ignoring_case(name, header); };
    return base::is_credential_name(name, base::credential_use::forwarded) || std::ranges::any_of(login_headers, is_named);
}

bool is_listed(std::string_view name, std::span<const std::string> patterns) noexcept {
    return std::ranges::any_of(patterns, [name](std::string_view pattern) {
        if (!pattern.ends_with('*')) return equals_ignoring_case(name, pattern);
        pattern.remove_suffix(1);
        return equals_ignoring_case(name.substr(0, pattern.size()), pattern);
    });
}

std::string masked_query(std::string_view query, std::span<const std::string> kept) {
    std::string result;
    for (std::string_view rest = query; !rest.empty();) {
        const std::string_view parameter = pop_parameter(rest);
        const std::string_view name = parameter.substr(0, parameter.find('='));
        const bool has_value = parameter.size() > name.size() + 1;
        if (has_value && is_credential_name(name) && !is_listed(name, kept))
            result.append(name).append("=").append(masked_value);
        else
            result += parameter;
        if (!rest.empty() || query.ends_with('&')) result += '&';
    }
    return result;
}

std::string without_masked_parameters(std::string_view query) {
    if (query.find(masked_value) == std::string_view::npos) return std::string(query);
    std::string result;
    while (!query.empty()) {
        const std::string_view parameter = pop_parameter(query);
        const std::size_t sign = parameter.find('=');
        if (is_credential_name(parameter.substr(0, sign)) && parameter.substr(sign + 1) == masked_value) continue;
        if (!result.empty()) result += '&';
        result += parameter;
    }
    return result;
}

}  // namespace mqb::net
