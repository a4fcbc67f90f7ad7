#include "host/server/routes/route_changes.hpp"

#include "host/config/tracing.hpp"

#include <mqb/base/url.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <map>

namespace mqb::host {

namespace {

bool is_same_endpoint(const core::endpoint_definition& first, const core::endpoint_definition& second);

bool is_same_nested(const core::nested_definition& first, const core::nested_definition& second) {
    return first.where == second.where && is_same_endpoint(first.endpoint, second.endpoint);
}

bool is_same_middleware(const core::middleware_definition& first, const core::middleware_definition& second) {
    if (first.name != second.name || first.when != second.when || first.on_error != second.on_error) return false;
    return first.type == second.type && first.config == second.config && std::ranges::equal(first.nested, second.nested, is_same_nested);
}

bool is_same_endpoint(const core::endpoint_definition& first, const core::endpoint_definition& second) {
    return first.type == second.type && first.config == second.config && std::ranges::equal(first.nested, second.nested, is_same_nested) &&
           std::ranges::equal(first.middlewares, second.middlewares, is_same_middleware);
}

bool have_same_waiting_place(const config::planned_route& first, const config::planned_route& second) {
    return !first.long_backoff || first.definition.waits_in == second.definition.waits_in;
}

bool is_same_route(const deployed_route& first, const deployed_route& second) {
    const core::route_definition &a = first.plan.definition, &b = second.plan.definition;
    const auto &dead_a = a.dead_letters.endpoint, &dead_b = b.dead_letters.endpoint;
    return first.plan.options_json == second.plan.options_json && first.plan.broken.empty() == second.plan.broken.empty() &&
           a.shutdown_timeout == b.shutdown_timeout && a.send_window == b.send_window && a.trace == b.trace &&
           a.send_window_ceiling == b.send_window_ceiling && have_same_waiting_place(first.plan, second.plan) &&
           have_same_lease(first, second) && a.dead_letters.replays_to_failed_branches == b.dead_letters.replays_to_failed_branches &&
           is_same_endpoint(a.input, b.input) && is_same_endpoint(a.output, b.output) &&
           (dead_a && dead_b ? is_same_endpoint(*dead_a, *dead_b) : !dead_a && !dead_b);
}

void erase_credentials(boost::json::value& options) {
    if (boost::json::object* const fields = options.if_object()) {
        for (const char* name : {"username", "password", "token", "api_key"}) fields->erase(name);
        for (auto& field : *fields) erase_credentials(field.value());
    } else if (boost::json::array* const items = options.if_array()) {
        for (boost::json::value& item : *items) erase_credentials(item);
    } else if (boost::json::string* const text = options.if_string()) {
        const std::string_view url{text->data(), text->size()};
        if (base::has_scheme(url)) *text = base::without_user_info(url);
    }
}

void add_resources(const core::endpoint_definition& endpoint, boost::json::array& resources) {
    boost::system::error_code error;
    boost::json::value options = boost::json::parse(endpoint.config, error);
    erase_credentials(options);
    if (error) options = endpoint.config;
    resources.emplace_back(endpoint.type);
    resources.push_back(std::move(options));
    for (const core::nested_definition& nested : endpoint.nested) add_resources(nested.endpoint, resources);
    for (const core::middleware_definition& step : endpoint.middlewares)
        for (const core::nested_definition& nested : step.nested) add_resources(nested.endpoint, resources);
}

boost::json::array resources_of(const core::route_definition& route) {
    boost::json::array resources;
    add_resources(route.input, resources);
    add_resources(route.output, resources);
    if (route.dead_letters.endpoint) add_resources(*route.dead_letters.endpoint, resources);
    return resources;
}

using config::channel_use;

channel_use channels_read_by(const deployed_route& route) {
    channel_use out;
    add_channels(route.plan.definition.input, *route.types, out);
    return out;
}

std::set<std::string> channels_written_by(const deployed_route& route) {
    channel_use out;
    add_channels(route.plan.definition.output, *route.types, out);
    if (const auto& dead_letters = route.plan.definition.dead_letters.endpoint) add_channels(*dead_letters, *route.types, out);
    return std::move(out.all);
}

bool have_common_element(const std::set<std::string>& first, const std::set<std::string>& second) {
    return std::ranges::any_of(first, [&](const std::string& one) { return second.contains(one); });
}

// A subscriber misses what is written while it restarts, and a draining reader ends when its writer does. So the routes at the other
// end of such a channel restart too.
void add_dependent_routes(const std::vector<const deployed_route*>& running, std::set<std::string>& stopping) {
    for (std::size_t known = 0; known != stopping.size();) {
        known = stopping.size();
        std::set<std::string> unsubscribed, unwritten;
        for (const deployed_route* route : running) {
            if (!stopping.contains(route->name())) continue;
            unsubscribed.merge(channels_read_by(*route).broadcast);
            unwritten.merge(channels_written_by(*route));
        }
        for (const deployed_route* route : running)
            if (have_common_element(channels_written_by(*route), unsubscribed) ||
                (route->plan.definition.drain && have_common_element(channels_read_by(*route).all, unwritten)))
                stopping.insert(route->name());
    }
}

}  // namespace

std::vector<deployed_route> deployable(std::vector<config::planned_route> plan, const std::shared_ptr<const config::known_types>& types,
                                       const std::shared_ptr<const coordinator>& leases) {
    std::vector<deployed_route> out;
    for (config::planned_route& route : plan) {
        const bool is_exclusive = route.is_exclusive;
        config::add_tracing_step(route.definition, types->middlewares);
        if (route.is_enabled) out.push_back({std::move(route), types, is_exclusive ? leases : nullptr});
    }
    return out;
}

bool uses_channels(const deployed_route& route) { return !channels_read_by(route).all.empty() || !channels_written_by(route).empty(); }

bool reads_channel(const deployed_route& route, const std::string& channel) { return channels_read_by(route).all.contains(channel); }

bool have_same_resources(const deployed_route& first, const deployed_route& second) {
    return resources_of(first.plan.definition) == resources_of(second.plan.definition);
}

bool have_same_lease(const deployed_route& first, const deployed_route& second) {
    return first.leases && second.leases ? first.leases->settings == second.leases->settings : first.leases == second.leases;
}

bool route_changes::reads_live_channel(const deployed_route& route) const {
    return have_common_element(channels_read_by(route).all, live_channels);
}

route_changes compare_routes(const std::vector<const deployed_route*>& running, std::vector<deployed_route> loaded,
                             const std::set<std::string>& restarted, const std::set<std::string>& upgraded) {
    std::map<std::string, const deployed_route*> previous;
    std::set<std::string> stopping, read_afterwards;
    for (const deployed_route* route : running) {
        previous.emplace(route->name(), route);
        stopping.insert(route->name());
    }
    for (const deployed_route& route : loaded) {
        read_afterwards.merge(channels_read_by(route).all);
        const auto old = previous.find(route.name());
        if (old != previous.end() && !restarted.contains(route.name()) && is_same_route(*old->second, route)) stopping.erase(route.name());
    }
    route_changes out;
    out.replaces_plugins = !upgraded.empty();
    for (const std::string& name : upgraded)
        if (stopping.insert(name).second) out.only_upgraded.insert(name);
    add_dependent_routes(running, stopping);

    for (deployed_route& route : loaded) {
        const bool is_new = previous.erase(route.name()) == 0;
        if (is_new || stopping.contains(route.name())) {
            (is_new ? out.added : out.changed).push_back(route.name());
            out.incoming.push_back(std::move(route));
        } else {
            out.live_channels.merge(channels_written_by(route));
            ++out.unchanged;
        }
    }
    for (const deployed_route* route : running) {
        if (!stopping.contains(route->name())) continue;
        out.outgoing.push_back(*route);
        if (previous.contains(route->name())) out.removed.push_back(route->name());
        for (const std::string& channel : channels_read_by(*route).all)
            if (out.live_channels.contains(channel) && !read_afterwards.contains(channel)) out.orphaned_channels.insert(channel);
    }
    return out;
}

}  // namespace mqb::host
