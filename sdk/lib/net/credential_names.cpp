#include "net/credential_names.hpp"

#include "net/headers.hpp"

#include <algorithm>

namespace mqb::net {

namespace {

constexpr char normalized(char c) noexcept {
    if (c == '_') return '-';
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}

// Removes the first parameter from a query and returns it, without its separator.
std::string_view pop_parameter(std::string_view& query) noexcept {
    const std::string_view parameter = query.substr(0, query.find('&'));
    query.remove_prefix(std::min(parameter.size() + 1, query.size()));
    return parameter;
}

}  // namespace

bool is_credential_name(std::string_view name) noexcept {
    static constexpr std::string_view names[] = {"token", "passwd", "jwt", "sig"};
    static constexpr std::string_view endings[] = {"authorization",    "password",      "secret",        "api-key",       "apikey",
                                                   "auth-key",         "access-key",    "secret-key",    "private-key",   "functions-key",
                                                   "subscription-key", "access-token",  "accesstoken",   "api-token",     "auth-token",
                                                   "authtoken",        "id-token",      "private-token", "refresh-token", "security-token",
                                                   "session-token",    "amz-signature", "jwt-assertion"};
    const auto is_ending = [name](std::string_view ending) {
        return name.size() >= ending.size() && std::ranges::equal(name.substr(name.size() - ending.size()), ending, {}, normalized);
    };
    const auto is_name = [name](std::string_view known) { return equals_ignoring_case(name, known); };
    return std::ranges::any_of(names, is_name) || std::ranges::any_of(endings, is_ending);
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
