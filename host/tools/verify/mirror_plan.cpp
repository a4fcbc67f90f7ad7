#include "host/tools/verify/mirror_plan.hpp"

#include "core/schema/component_traits.hpp"
#include "host/config/near_match.hpp"
#include "host/route_pattern.hpp"
#include "host/tools/verify/repeatable_steps.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace mqb::host {

namespace {

bool contains_endpoints(const core::endpoint_definition& endpoint) {
    return std::ranges::any_of(endpoint.nested, [](const core::nested_definition& part) { return !part.store; });
}

bool is_load_route(const config::planned_route& route) {
    return route.is_enabled && route.has_mirror_output && !contains_endpoints(route.definition.output);
}

bool is_among(const std::string& name, const std::vector<std::string>& names) { return any_selects_route(names, name); }

// Topics may be templates and patterns, so the operator chooses among several captures. Null if there is none.
const config::planned_route* capture_for(const config::planned_route& load, const loaded_routes& loaded,
                                         const std::vector<std::string>& names) {
    if (is_capture_route(load)) return &load;
    std::vector<const config::planned_route*> candidates;
    std::vector<const config::planned_route*> named;
    for (const config::planned_route& route : loaded.routes) {
        if (!is_capture_route(route) || route.has_mirror_output || route.definition.output.type != load.definition.input.type) continue;
        candidates.push_back(&route);
        if (is_among(route.definition.name, names)) named.push_back(&route);
    }
    if (candidates.size() == 1) return candidates.front();
    const bool is_wanted = names.empty() || is_among(load.definition.name, names);
    if (candidates.empty() || !is_wanted) return nullptr;
    if (named.size() == 1) return named.front();
    throw verify_error{fmt::format("several captures could feed the route {0}; name one pair, as in --route {1} --route {0}",
                                   load.definition.name, candidates.front()->definition.name)};
}

std::string why_no_mirror(const config::planned_route& route) {
    const core::route_definition& definition = route.definition;
    const std::string start = "the route " + definition.name + " cannot be verified: ";
    if (!route.is_enabled) return start + "it is disabled";
    if (!route.broken.empty()) return start + route.broken;
    if (!is_capture_route(route))
        return start + "its input (" + definition.input.type +
               ") is not a change capture that can compare its tables, and no such capture in these files feeds it (see "
               "docs/tasks/mirror-a-database.md#verify-a-mirror)";
    if (route.has_mirror_output) return start + "its mirror is inside " + definition.output.type + "; give the mirror a route of its own";
    return start + "its output (" + definition.output.type +
           ") is not a mirror that can compare its tables, and no selected route loads one from it (see "
           "docs/tasks/mirror-a-database.md#verify-a-mirror)";
}

std::vector<const config::planned_route*> routes_named(const std::string& name, const loaded_routes& loaded) {
    std::vector<const config::planned_route*> selected;
    std::vector<std::string> known;
    for (const config::planned_route& route : loaded.routes) {
        if (selects_route(name, route.definition.name)) selected.push_back(&route);
        known.push_back(route.definition.name);
    }
    if (!selected.empty()) return selected;
    throw verify_error{"there is no route \"" + name + '"' + config::did_you_mean(name, known)};
}

// A message passes each list from its end. What one route of a pair encodes for the broker and the other decodes is left out.
std::vector<core::middleware_definition> steps_before_output(const mirror_routes& mirror, const config::known_types& types) {
    std::vector<core::middleware_definition> steps;
    const auto add = [&](const core::endpoint_definition& endpoint, const core::endpoint_definition& peer) {
        for (const core::middleware_definition& step : endpoint.middlewares) {
            const bool has_peer = std::ranges::count(peer.middlewares, step.type, &core::middleware_definition::type) != 0;
            if (!has_peer || core::step_traits(step, types.middlewares).sides_differ.empty()) steps.push_back(step);
        }
    };
    if (mirror.is_pair()) {
        add(mirror.load->definition.input, mirror.capture->definition.output);
        add(mirror.capture->definition.output, mirror.load->definition.input);
    }
    add(mirror.capture->definition.input, {});
    return steps;
}

core::route_definition joined_ends(const mirror_routes& mirror, const config::known_types& types) {
    const core::route_definition& capture = mirror.capture->definition;
    core::route_definition route;
    route.name = capture.name;
    route.input = capture.input;
    route.input.middlewares = steps_before_output(mirror, types);
    route.output = mirror.load->definition.output;
    route.batch_size = capture.batch_size;
    route.batch_bytes = capture.batch_bytes;
    route.max_in_flight_bytes = capture.max_in_flight_bytes;
    route.drain = true;
    route.keep_order = true;
    route.on_error = core::error_policy::stop;
    return route;
}

}  // namespace

bool is_capture_route(const config::planned_route& route) {
    return route.is_enabled && route.has_verifiable_input && !contains_endpoints(route.definition.input);
}

std::vector<mirror_routes> select_mirrors(const loaded_routes& loaded, const std::vector<std::string>& names) {
    std::vector<mirror_routes> mirrors;
    for (const config::planned_route& route : loaded.routes) {
        const config::planned_route* const capture = is_load_route(route) ? capture_for(route, loaded, names) : nullptr;
        if (capture == nullptr) continue;
        if (names.empty() || is_among(route.definition.name, names) || is_among(capture->definition.name, names))
            mirrors.push_back({capture, &route});
    }
    const auto require_mirror = [&](const config::planned_route& route) {
        const auto has_route = [&](const mirror_routes& mirror) { return mirror.capture == &route || mirror.load == &route; };
        if (std::ranges::none_of(mirrors, has_route)) throw verify_error{why_no_mirror(route)};
    };
    for (const std::string& name : names)
        for (const config::planned_route* const route : routes_named(name, loaded)) require_mirror(*route);
    // Exit code 0 must not hide a mirror that was left out.
    for (const config::planned_route& route : loaded.routes)
        if (names.empty() && route.is_enabled && route.has_verifiable_input && route.has_mirror_output) require_mirror(route);
    if (!mirrors.empty()) return mirrors;
    if (loaded.routes.empty()) throw verify_error{"there is no route"};
    const auto capture = std::ranges::find_if(loaded.routes, is_capture_route);
    throw verify_error{why_no_mirror(capture != loaded.routes.end() ? *capture : loaded.routes.front())};
}

core::route_definition comparing_route(const mirror_routes& mirror, const config::known_types& types) {
    core::route_definition route = joined_ends(mirror, types);
    keep_repeatable_steps(route.input.middlewares, types.middlewares);
    keep_repeatable_steps(route.output.middlewares, types.middlewares);
    return route;
}

core::route_definition catalog_route(const mirror_routes& mirror, const config::known_types& types) {
    core::route_definition route = joined_ends(mirror, types);
    route.connect_only = true;
    route.name = mirror.load_name();  // under which the output keeps its records
    if (!is_load_route(*mirror.load)) route.output = {"null", "{}", "output", {}, {}};
    const auto keeps_rows = [&](const core::middleware_definition& step) {
        const core::component_traits traits = core::step_traits(step, types.middlewares);
        return !traits.writes_metadata && (traits.keeps_payload || traits.filters);
    };
    std::erase_if(route.input.middlewares, keeps_rows);
    std::erase_if(route.output.middlewares, keeps_rows);
    return route;
}

}  // namespace mqb::host
