#include "host/server/plans/loaded_routes.hpp"

#include "host/config/distinct_findings.hpp"
#include "host/config/dotenv.hpp"
#include "host/config/mq_bridge/advice.hpp"
#include "host/runtime/required_plugins.hpp"
#include "host/runtime/scrubber.hpp"
#include "host/server/plans/dialect_flag.hpp"
#include "host/server/plans/error_fixes.hpp"
#include "host/server/plans/memory_budget.hpp"
#include "host/server/plans/route_naming.hpp"
#include "host/server/services/load_services.hpp"
#include "host/server/services/state_flags.hpp"

#include <algorithm>
#include <iostream>
#include <set>

namespace mqb::host {

namespace {

constexpr std::string_view peer_variables[] = {"MQ_BRIDGE_DRAIN_IDLE_TIMEOUT_MS", "MQ_BRIDGE_DRAIN_JOIN_TIMEOUT_MS",
                                               "MQ_BRIDGE_KAFKA_PREFETCH", "MQ_BRIDGE_KAFKA_PREFETCH_BYTES"};

// A file may be empty beside others; to run nothing at all and call it done would hide a file that was lost.
void refuse_no_routes(const config::route_set& set, config::findings& to) {
    const auto has_none = [](const config::route_file& file) { return file.routes.empty(); };
    if (to.has_errors() || set.files.empty() || !std::ranges::all_of(set.files, has_none)) return;
    to.in_file(set.files.front().name);
    to.error({}, "",
             std::string{"no routes are defined in this file"} + (set.files.size() == 1 ? "" : " or in the other files") +
                 ", so nothing would run");
}

}  // namespace

loaded_routes load_routes(const std::vector<std::string>& names, plugin_options plugins, const stand_ins& instead) {
    return load_routes_with(names, std::move(plugins), {}, instead);
}

loaded_routes load_routes_with(const std::vector<std::string>& names, plugin_options plugins, const load_options& options,
                               const stand_ins& instead) {
    loaded_routes out;
    out.found = options.earlier;
    if (out.found.has_errors()) return out;
    if (const config::known_types* const known = options.known) {
        out.types.endpoints = known->endpoints;
        out.types.middlewares = known->middlewares;
        out.types.handlers = known->handlers;
        out.types.stores = known->stores;
    }
    config::environment variables = instead.variables;
    variables.merge(config::process_environment());
    config::read_dotenv_file(".env", variables, out.found);
    const config::dialect spoken = dialect_flag();
    const config::route_namer rename = [&](config::route_set& read) { name_after_files(read, options.state_dir); };
    config::route_set set = options.texts.empty() ? config::read_route_set(names, variables, out.found, out.secrets, spoken, rename)
                                                  : config::read_route_texts(options.texts, variables, out.found, out.secrets, spoken,
                                                                             config::mq_bridge_form::program, "route", rename);
    out.dialect_notes = config::mq_bridge::dialect_notes(set);
    for (const config::route_file& file : set.files)
        if (file.is_translated) out.translated_files.insert(file.name);
    refuse_no_routes(set, out.found);
    for (config::route_file& file : set.files)
        for (config::route_shape& route : file.routes) route.definition.drain |= options.drain;
    if (!set.files.empty()) set.files.back().set.state = state_flags::of_process().applied_to(set.all_settings().state, out.found);
    out.set = set.all_settings();
    // The planner asks whether the directory that is really used is permanent.
    if (!set.files.empty() && !options.state_dir.empty()) set.files.back().set.state_dir = options.state_dir;
    plugins.files.insert(plugins.files.end(), out.set.plugins.begin(), out.set.plugins.end());
    add_built_in(out.types);
    loading::plugin_catalogue catalogue = open_catalogue(plugins, options.plugins);
    out.plugin_search = plugins;
    out.plugins = catalogue.loaded();
    if (!check_required_plugins(set, catalogue, out.found)) return out;
    look_up_types(set, instead, catalogue, out.types);
    keep_names_of_outside_positions(set, out.types, out.found);
    for (const config::route_file& file : set.files)
        for (const config::route_shape& route : file.routes) {
            out.file_of_route.emplace(route.definition.name, file.name);
            if (!route.is_named) out.unnamed_routes.insert(route.definition.name);
        }
    if (!instead.add_types) out.helpers = load_services(set, options.metrics_addr, catalogue, out.found, out.secrets);
    out.plugins = catalogue.loaded();
    out.warnings = catalogue.warnings();
    for (std::string& text : name_clashes(catalogue)) out.warnings.push_back(std::move(text));
    for (const auto& [name, value] : variables)
        if (std::ranges::count(peer_variables, name) != 0)
            out.warnings.push_back("the variable " + name + " is a setting of mq-bridge and has no effect here");
    out.routes = config::plan_routes(set, out.types, out.found, out.secrets);
    if (out.found.has_errors()) add_error_fixes(names, options, instead, variables, catalogue, out);
    config::mq_bridge::advise_import(set, out.found);
    if (!instead.add_types) share_memory(set, out.types, out.routes, out.found);
    for (config::planned_route& route : out.routes) {
        if (!route.feeder.empty()) out.file_of_route.emplace(route.definition.name, out.file_of_route[route.feeder]);
        if (!route.isolated) continue;
        route.isolated->plugin_dirs = plugins.dirs;
        route.isolated->plugin_files = plugins.files;
        route.isolated->secrets = out.secrets;
    }
    return out;
}

std::vector<config::finding> findings_to_print(const loaded_routes& loaded) { return config::distinct_findings(loaded.found); }

bool tell_findings(const loaded_routes& loaded) {
    const scrubber clean{loaded.secrets};
    for (const std::string& note : loaded.dialect_notes) std::cerr << note << '\n';
    for (const std::string& text : loaded.warnings) std::cerr << "warning: " << clean.clean(text) << '\n';
    for (const config::finding& f : findings_to_print(loaded)) std::cerr << clean.clean(f.line()) << '\n';
    return !loaded.found.has_errors();
}

}  // namespace mqb::host
