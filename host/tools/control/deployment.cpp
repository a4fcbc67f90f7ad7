#include "host/tools/control/deployment.hpp"

#include "host/config/near_match.hpp"
#include "host/route_pattern.hpp"
#include "host/server/fleet/registry.hpp"
#include "host/state/replay_plan.hpp"
#include "host/state/utf8.hpp"

#include <fmt/format.h>
#include <boost/json/parse.hpp>

#include <algorithm>

namespace mqb::host {

namespace {

// The result has the object "routes", even if the entry is damaged.
boost::json::object registered_status(const registered_host& one) {
    const std::string text = state::storable_text(one.status, one.status.size() * 3);  // a plugin's error may not be UTF-8
    boost::system::error_code malformed;
    boost::json::value parsed = boost::json::parse(text, malformed);
    boost::json::object fields;
    if (parsed.is_object()) fields = std::move(parsed.get_object());
    if (!fields["routes"].is_object()) fields["routes"].emplace_object();
    fields["age_seconds"] = one.age_seconds;
    return fields;
}

}  // namespace

core::result<boost::json::object> deployment_status(state::state_server& server, const std::vector<std::string>& names) {
    const auto running = running_hosts(server);
    if (!running) return running.error();
    const auto orders = read_pause_orders(server);
    if (!orders) return orders.error();
    const auto is_selected = [&](const std::string& route) { return names.empty() || any_selects_route(names, route); };
    std::vector<std::string> known;
    boost::json::array paused;
    for (const auto& [route, order] : *orders) {
        known.push_back(route);
        if (order.is_pause() && is_selected(route)) paused.emplace_back(route);
    }
    boost::json::object hosts;
    for (const registered_host& one : *running) {
        boost::json::object fields = registered_status(one);
        boost::json::object selected;
        for (const auto& route : fields["routes"].get_object()) {
            known.emplace_back(route.key_c_str());
            if (is_selected(known.back()) && route.value().is_object()) selected[route.key()] = route.value();
        }
        fields["routes"] = std::move(selected);
        hosts[one.name] = std::move(fields);
    }
    for (const std::string& name : names) {
        if (hosts.empty() || !selected_routes(name, known).empty()) continue;
        return core::failure{core::status::rejected,
                             fmt::format("no running host has the route \"{}\"{}", name, config::did_you_mean(name, known))};
    }
    boost::json::object all;
    all["deployment"] = server.deployment();
    all["paused"] = std::move(paused);
    all["hosts"] = std::move(hosts);
    return all;
}

core::result<std::set<std::string>> routes_in_deployment(state::state_server& server, const std::string& selector) {
    if (!is_route_pattern(selector)) return std::set{selector};
    const auto current = deployment_status(server, {selector});
    if (!current) return current.error();
    std::set<std::string> routes;
    for (const boost::json::value& route : current->at("paused").as_array()) routes.emplace(route.as_string());
    for (const auto& one : current->at("hosts").as_object())
        for (const auto& route : one.value().at("routes").as_object()) routes.emplace(route.key_c_str());
    for (const std::string& route : std::set{routes}) routes.erase(state::replay_name(route));
    if (routes.empty()) return core::failure{core::status::rejected, fmt::format("no running host has the route \"{}\"", selector)};
    return routes;
}

core::result<std::string> pause_in_deployment(state::state_server& server, const std::string& route, bool is_pause) {
    const auto current = deployment_status(server, {route});
    if (!current) return current.error();
    const auto order = write_pause_order(server, route, is_pause);
    if (!order) return order.error();
    const bool has_hosts = !current->at("hosts").as_object().empty();
    return fmt::format("{} in deployment \"{}\"{}", is_pause ? "pausing" : "resuming", server.deployment(),
                       has_hosts ? "" : ", which has no running host, so neither name was checked");
}

}  // namespace mqb::host
