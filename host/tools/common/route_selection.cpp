#include "host/tools/common/route_selection.hpp"

#include "core/text/lenient_json.hpp"
#include "host/route_pattern.hpp"
#include "host/server/exit_code.hpp"
#include "host/state/replay_plan.hpp"
#include "host/tools/common/terminal.hpp"

#include <fmt/format.h>

#include <iostream>
#include <set>
#include <vector>

namespace mqb::host {

namespace {

// At least one.
std::expected<std::vector<std::string>, int> routes_selected_on_host(const host_client& client, const std::string& selector,
                                                                     const char* command) {
    if (!is_route_pattern(selector)) return std::vector{selector};
    std::string answer;
    if (const int code = client.ask(R"({"do":"health"})", answer); code != exit_done) return std::unexpected{code};
    const boost::json::value health = core::lenient::parse(answer);
    std::vector<std::string> names;
    std::set<std::string> replays;
    for (const auto& route : core::lenient::members(health, "routes"))
        replays.insert(state::replay_name(names.emplace_back(route.key_c_str())));
    std::erase_if(names, [&](const std::string& name) { return replays.contains(name) || !selects_route(selector, name); });
    if (!names.empty()) return names;
    std::cerr << fmt::format("mqbridge {}: the host has no route \"{}\"\n", command, harmless(selector));
    return std::unexpected{int{exit_failed}};
}

}  // namespace

int for_selected_routes(const host_client& client, const std::string& selector, const char* command,
                        const std::function<int(const std::string& route)>& act) {
    const auto routes = routes_selected_on_host(client, selector, command);
    if (!routes) return routes.error();
    int result = exit_done;
    for (const std::string& route : *routes)
        if (const int code = act(route); code != exit_done) result = code;
    return result;
}

std::expected<std::string, int> one_selected_route(const host_client& client, const std::string& selector, const char* command) {
    const auto routes = routes_selected_on_host(client, selector, command);
    if (!routes) return std::unexpected{routes.error()};
    if (routes->size() == 1) return routes->front();
    std::cerr << fmt::format("mqbridge {}: \"{}\" matches {} routes; name one, such as {}\n", command, harmless(selector), routes->size(),
                             harmless(routes->front()));
    return std::unexpected{int{exit_bad_input}};
}

}  // namespace mqb::host
