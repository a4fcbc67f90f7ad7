#include "host/config/send_window.hpp"

#include "core/route/chain/route_chain.hpp"
#include "core/route/chain/stamp_roles.hpp"

#include <algorithm>

namespace mqb::config {

namespace {

// Why the window cannot grow; empty if it can.
std::string_view growth_obstacle(const core::route_definition& route, const planned_ends& ends, const known_types& types) {
    if (!ends.facts.output.contains("reports_distance")) return "the output does not measure its round trip; set send_window instead";
    core::route_definition trial = core::effective_definition(route, types.endpoints, types.middlewares);
    trial.send_window_ceiling = UINT32_MAX;
    const auto promised = core::promises_of(trial, types.endpoints, types.middlewares);
    if (promised && trial.widest_window(promised->output) == UINT32_MAX) return {};
    return "the route's concurrency, order, steps or requests fix the number of its sends; remove it";
}

}  // namespace

void plan_send_window(const route_options& options, const planned_ends& ends, const known_types& types, planned_route& route,
                      findings& to) {
    constexpr std::uint32_t default_growth = 4;
    core::route_definition& definition = route.definition;
    const std::optional<place>& ceiling = options.send_window_ceiling;
    if (!options.has_send_window) definition.send_window = std::max(definition.send_window, ends.send_window);
    if (ends.input_chain.empty() || ends.output_chain.empty()) return;
    const std::string_view obstacle = growth_obstacle(definition, ends, types);
    if (!ceiling) {
        if (obstacle.empty() && !options.has_send_window) definition.send_window_ceiling = default_growth * definition.send_window;
    } else if (definition.send_window_ceiling < definition.send_window) {
        const std::string window = std::to_string(definition.send_window);
        to.error(ceiling->at, ceiling->path, "is below send_window, which is " + window + "; raise it, or lower send_window");
    } else if (!obstacle.empty()) {
        to.warning(ceiling->at, ceiling->path, "has no effect, because " + std::string{obstacle});
        definition.send_window_ceiling = 0;
    }
}

}  // namespace mqb::config
