#include "host/config/stamp_scopes.hpp"

#include "host/config/option_text.hpp"

#include <algorithm>

namespace mqb::config {

namespace {

void add_scopes(const core::endpoint_definition& output, const std::string& route, std::vector<scope_use>& uses) {
    for (const core::nested_definition& branch : output.nested)
        if (!branch.store) add_scopes(branch.endpoint, route, uses);
    const std::string url = option_text(output.config, "url");
    const std::string scope = option_text(output.config, "exactly_once_scope");
    if (!url.empty()) uses.push_back({output.path + '.' + output.type, url, scope.empty() ? route : scope, !scope.empty()});
}

}  // namespace

bool names_other_servers(const core::route_definition& route) {
    const std::string input_url = option_text(route.input.config, "url");
    return std::ranges::any_of(scopes_of(route), [&](const scope_use& use) { return use.url != input_url; });
}

std::vector<scope_use> scopes_of(const core::route_definition& route) {
    std::vector<scope_use> uses;
    add_scopes(route.output, route.name, uses);
    return uses;
}

}  // namespace mqb::config
