#include "host/server/routes/replay.hpp"

#include "core/schema/component_description.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace mqb::host {

namespace {

bool has_lonely_part(const std::vector<core::nested_definition>& all, const core::CustomEndpointFactory& endpoints) {
    return std::ranges::any_of(all, [&](const core::nested_definition& n) { return writes_alone(n.endpoint, endpoints); });
}

}  // namespace

planned_replay plan_replay(const core::route_definition& route, replay_options options, bool is_route_running, const host_state& kept,
                           const core::CustomMiddlewareFactory& middlewares, core::CustomEndpointFactory& endpoints) {
    planned_replay out;
    state::letter_screen admits;
    if (options.mode == replay_mode::checked) {
        out.screen = std::make_shared<replay_screen>(route, endpoints, middlewares, is_route_running, options.which);
        admits = [screen = out.screen](const state::letter& record) { return screen->admits(record); };
    }
    auto source = std::make_shared<state::dead_letter_source_factory>(kept.directory.letters_file(), kept.clean, std::move(admits));
    state::replay_rules rules;
    rules.rate = options.rate;
    rules.server = kept.server;
    out.definition = state::replay_of(route, std::move(options.which), std::move(source), middlewares, endpoints, std::move(rules));
    if (options.mode == replay_mode::unchanged) {
        out.definition.input.middlewares.clear();
        out.definition.requires_exactly_once = false;  // the way to write a message whose id was used for another one
    }
    return out;
}

void add_skipped(const replay_screen* screen, route_report& report) {
    if (screen == nullptr) return;
    const auto [skipped, reasons] = screen->summarize();
    report.skipped += skipped;
    if (skipped != 0) report.snapshot.cause += (report.snapshot.cause.empty() ? "" : "; ") + reasons;
}

bool writes_alone(const core::endpoint_definition& output, const core::CustomEndpointFactory& endpoints) {
    if (core::description_of(endpoints.find(output.type)).has_exclusive_option) return true;
    return has_lonely_part(output.nested, endpoints) ||
           std::ranges::any_of(output.middlewares, [&](const auto& m) { return has_lonely_part(m.nested, endpoints); });
}

}  // namespace mqb::host
