#include "host/runtime/type_lookup.hpp"

#include "core/middlewares/builtin.hpp"
#include "core/middlewares/telemetry/steps.hpp"
#include "core/middlewares/types/types_step.hpp"
#include "core/structural/fanin.hpp"
#include "core/structural/fanout.hpp"
#include "core/structural/null.hpp"
#include "core/structural/reader.hpp"
#include "core/structural/request.hpp"
#include "core/structural/response.hpp"
#include "core/structural/sequence.hpp"
#include "core/structural/static.hpp"
#include "core/structural/switch.hpp"
#include "core/text/lenient_json.hpp"
#include "host/config/schema.hpp"
#include "host/loading/abi_text.hpp"
#include "host/state/phase_mark_files.hpp"
#include "host/state/server_store.hpp"

#include <filesystem>

namespace mqb::host {

namespace {

#ifdef MQB_QUICK_START
constexpr const char* build_note = "; the quick start's build has few components, and ./dev run FILE builds those that a file uses";
#else
constexpr const char* build_note = "";
#endif

// A name that nothing offers is an error of the file; one that something offers and cannot give fails its routes alone.
template <class Factory, class Find>
void look_up_one(const std::string& name, core::factory_registry<Factory>& known, config::type_problems& missing,
                 config::type_problems& broken, Find find) {
    if (known.find(name)) return;
    if (auto found = find()) {
        known.add(name, *found);
    } else {
        const loading::lookup_failure& failed = found.error();
        config::type_problems& problems = failed.why == loading::lookup_failure::reason::not_offered ? missing : broken;
        problems.emplace(name, config::type_problem{failed.text + build_note, failed.suggests_name});
    }
}

config::known_format look_up_format(const std::string& name, loading::plugin_catalogue& catalogue) {
    config::known_format format;
    const auto found = catalogue.find_format(name);
    if (!found) {
        format.problem = found.error().text;
        format.is_missing = found.error().why == loading::lookup_failure::reason::not_offered;
        format.names_package = found.error().names_package;
        return format;
    }
    const loading::plugin_format& plugin = **found;
    const auto options = config::read_schema(loading::view(plugin.table.schema));
    if (!options) {
        format.problem = "the format \"" + name + "\": " + options.error().text;
        return format;
    }
    format.options = *options;
    format.sides = plugin.what.sides;
    format.compresses = (plugin.table.flags & MQB_FORMAT_COMPRESSES) != 0;
    format.is_appendable = (plugin.table.flags & MQB_FORMAT_APPENDABLE) != 0;
    format.check = std::bind_front(&loading::plugin_format::check, *found);
    return format;
}

}  // namespace

loading::search_options search_options_of(const plugin_options& options) {
    loading::search_options search = loading::search_options::from_environment();
    search.plugin_dirs.assign(options.dirs.begin(), options.dirs.end());
    search.plugin_files.assign(options.files.begin(), options.files.end());
    return search;
}

loading::plugin_catalogue open_catalogue(const plugin_options& options, std::vector<loading::plugin_version> loaded) {
    std::error_code failed;
    std::filesystem::path self = std::filesystem::read_symlink("/proc/self/exe", failed);
    if (self.string().ends_with(" (deleted)")) self = "/proc/self/exe";  // after an upgrade
    loading::describer children = failed ? loading::describer{} : loading::describer{{self.string(), loading::describe_argument}};
    return {search_options_of(options), std::make_shared<loading::plugin_services>(), std::move(children), std::move(loaded)};
}

void add_built_in(config::known_types& to) {
    to.endpoints.add("null", std::make_shared<core::null_factory>());
#ifndef MQB_QUICK_START
    to.endpoints.add("static", std::make_shared<core::static_factory>());
    to.endpoints.add("fanout", std::make_shared<core::fanout_factory>());
    to.endpoints.add("reader", std::make_shared<core::reader_factory>());
    to.endpoints.add("request", std::make_shared<core::request_factory>());
    to.endpoints.add("response", std::make_shared<core::response_factory>());
    to.endpoints.add("sequence", std::make_shared<core::sequence_factory>(std::make_shared<state::phase_mark_files>()));
    to.endpoints.add("switch", std::make_shared<core::switch_factory>());
#endif
    to.stores.add(state::server_store_type, state::make_server_store_factory());
    core::add_builtin(to.middlewares);
}

std::vector<std::string> name_clashes(const loading::plugin_catalogue& in) {
    config::known_types built_in;
    add_built_in(built_in);
    return in.clashes([&](const loading::offer& one) {
        return (one.kind == loading::offer_kind::endpoint && built_in.endpoints.find(one.name)) ||
               (one.kind == loading::offer_kind::middleware && built_in.middlewares.find(one.name));
    });
}

void look_up(const config::type_names& names, loading::plugin_catalogue& in, config::known_types& to) {
    for (const std::string& name : names.endpoints)
        look_up_one(name, to.endpoints, to.missing_endpoints, to.broken_endpoints, [&] { return in.find_endpoint(name); });
    for (const std::string& name : names.middlewares)
        look_up_one(name, to.middlewares, to.missing_middlewares, to.broken_middlewares, [&] { return in.find_middleware(name); });
    // A plugin or an application may have had these names before the host did.
    if (to.missing_middlewares.erase("types") != 0) to.middlewares.add("types", std::make_shared<core::types_factory>());
    if (to.missing_middlewares.erase("log") != 0) to.middlewares.add("log", core::make_log_factory());
    if (to.missing_middlewares.erase("metric") != 0) to.middlewares.add("metric", core::make_metric_factory());
#ifndef MQB_QUICK_START
    if (to.missing_endpoints.erase("fanin") != 0) to.endpoints.add("fanin", core::make_fanin_factory());
#endif
    for (const std::string& name : names.handlers)
        look_up_one(name, to.handlers, to.missing_handlers, to.broken_handlers, [&] { return in.find_handler(name); });
    for (const std::string& name : names.stores)
        look_up_one(name, to.stores, to.missing_stores, to.broken_stores, [&] { return in.find_store(name); });
    for (const std::string& name : names.formats) to.formats[name] = look_up_format(name, in);
}

}  // namespace mqb::host
