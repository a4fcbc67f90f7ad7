#include "readiness.hpp"

#include <mqb/sdk/status.hpp>

#include <boost/json/value.hpp>

#include <set>

namespace mqb::admin {

namespace {

// A host of an earlier release does not send these lists.
std::set<std::string_view> route_names(const boost::json::object& health, std::string_view list) {
    std::set<std::string_view> names;
    if (const boost::json::value* const found = health.if_contains(list))
        for (const boost::json::value& name : found->as_array()) names.emplace(name.as_string().data(), name.as_string().size());
    return names;
}

}  // namespace

response readiness_of(const boost::json::object& health, const std::string& only_route, bool is_strict) {
    if (health.at("stopping").as_bool()) return {503, "The host is stopping.\n"};
    const boost::json::object& routes = health.at("routes").as_object();
    if (!only_route.empty() && !routes.contains(only_route)) return {404, "There is no such route.\n"};
    const std::set<std::string_view> listeners = route_names(health, "listeners");
    const std::set<std::string_view> uncoordinated = route_names(health, "uncoordinated");
    std::string problems;
    for (const auto& route : routes) {
        const std::string_view name = route.key();
        const std::string_view state = route.value().as_string();
        const bool is_reading = state == "running" || state == "draining";
        const bool is_healthy = is_reading || state == "standby" || state == "completed";
        bool is_ready = is_healthy || state == "paused";
        if (!only_route.empty())
            is_ready = is_reading || name != only_route;
        else if (is_strict && uncoordinated.contains(name))
            problems += sdk::join(name, ": the coordinator refuses this host or has not been reached\n");
        else if (is_strict && !listeners.empty())
            is_ready = is_healthy || !listeners.contains(name);
        if (!is_ready) problems += sdk::join(name, ": ", state, '\n');
    }
    return problems.empty() ? response{200, "ready\n"} : response{503, problems};
}

response liveness_of(const boost::json::object& health, bool is_strict) {
    std::string problems;
    for (const std::string_view name : route_names(health, "stuck")) problems += sdk::join(name, ": stuck in a plugin\n");
    return is_strict && !problems.empty() ? response{503, problems} : response{200, "ok\n"};
}

}  // namespace mqb::admin
