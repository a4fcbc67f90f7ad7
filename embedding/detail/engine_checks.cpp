// engine_checks: from what an application has written to routes that can run, through the checks of a route file.
#include "embedding/detail/engine.hpp"
#include "embedding/route.hpp"
#include "host/config/distinct_findings.hpp"
#include "host/config/mq_bridge/advice.hpp"
#include "host/config/route_set.hpp"
#include "host/runtime/required_plugins.hpp"
#include "host/runtime/type_lookup.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace mqb::embedding {

namespace {

using core::failure;
using core::result;
using core::status;

// Variables as in a route file. The overrides of single keys (MQB__…) are for the program, which has all its routes at once.
config::environment variables() {
    config::environment out = config::process_environment();
    std::erase_if(out, [](const auto& each) { return each.first.starts_with("MQB__"); });
    return out;
}

void refuse_settings(const config::settings& set, const std::string& file_name, const option_spellings& spellings, config::findings& to) {
    to.in_file(file_name);
    const auto refuse = [&](bool is_set, const char* key, const std::string& instead) {
        if (is_set) to.error({}, key, "is not allowed in an embedded route file; use " + instead);
    };
    refuse(!set.plugins.empty(), "plugins", spellings.plugin_dirs);
    refuse(!set.state_dir.empty(), "state_dir", spellings.state_dir);
    refuse(!set.log_level.empty() || !set.log_format.empty(), "log", spellings.log);
}

void refuse_services(const config::route_set& set, config::findings& to) {
    constexpr const char* text = "is supported only by the program mqbridge, not in an embedded route file";
    for (const config::route_file& file : set.files) {
        for (const config::service_setting* one : {&file.set.admin, &file.set.metrics_addr, &file.set.coordinator, &file.set.journal,
                                                   &file.set.otel, &file.set.memory_limit, &file.set.state, &file.set.replicas})
            if (one->value) to.error(one->where.at, one->where.path, text);
        for (const config::route_shape& route : file.routes)
            for (const auto& option : {route.options.exclusive, route.options.isolate, route.options.letter_retention})
                if (option) to.error(option->at, option->path, text);
    }
}

void select_route(config::route_file& file, const std::string& name, bool has_own_handler, config::findings& to) {
    std::string names;
    for (config::route_shape& one : file.routes) {
        if (one.path.empty() && !name.empty()) {
            one.definition.name = name;
            one.is_named = true;
        }
        names += (names.empty() ? "" : ", ") + one.definition.name;
    }
    std::erase_if(file.routes, [&](const config::route_shape& one) { return !name.empty() && one.definition.name != name; });
    to.in_file(file.name);
    if (file.routes.size() != 1)
        return to.error({}, "",
                        names.empty() ? "no route is defined"
                                      : (name.empty() ? "" : "no route is named \"" + name + "\"; ") + "name one of the routes: " + names);
    config::route_shape& chosen = file.routes.front();
    if (!has_own_handler) return;
    if (const auto& other = chosen.options.handler)
        to.error(other->at, other->path, "the application also sets a handler; remove one of them");
    chosen.options.handler = config::typed_config{route::own_handler_name, chosen.at, nullptr, config::joined(chosen.path, "handler")};
}

// The errors of a route from code must not cite the text that was generated for it.
void clear_step_lines(core::endpoint_definition& endpoint) {
    for (core::nested_definition& nested : endpoint.nested) clear_step_lines(nested.endpoint);
    for (core::middleware_definition& step : endpoint.middlewares) {
        step.line = 0;
        for (core::nested_definition& nested : step.nested) clear_step_lines(nested.endpoint);
    }
}

void clear_step_lines(core::route_definition& route) {
    clear_step_lines(route.input);
    clear_step_lines(route.output);
    if (route.dead_letters.endpoint) clear_step_lines(*route.dead_letters.endpoint);
}

std::string all_lines(const std::vector<std::string>& lines) {
    std::string out;
    for (const std::string& line : lines) out += (out.empty() ? "" : "\n") + line;
    return out;
}

}  // namespace

result<checked_routes> engine::check_text(const std::string& file_name, const std::string& text) {
    return check(origin::text, file_name, text, nullptr);
}

result<checked_routes> engine::check_one(const std::string& file_name, const std::string& text, const std::string& name,
                                         const std::shared_ptr<core::handler_factory>& own) {
    return check(origin::text, file_name, text, own, &name);
}

result<checked_routes> engine::check(const route& what, bool has_lasting_name) {
    return check_code(has_lasting_name ? origin::code : origin::unnamed_code, what);
}

result<checked_routes> engine::check_publisher(const route& what, bool has_lasting_name) {
    return check_code(has_lasting_name ? origin::publisher : origin::unnamed_publisher, what);
}

result<checked_routes> engine::check_code(origin from, const route& what) {
    const std::vector<std::string> faults = what.faults();
    if (!faults.empty()) return failure{status::bad_config, all_lines(faults)};
    return check(from, "route.json", what.json(), what.own_handler());
}

result<checked_routes> engine::check(origin from, const std::string& file_name, const std::string& text,
                                     const std::shared_ptr<core::handler_factory>& own, const std::string* only) {
    config::findings found;
    std::vector<std::string> secrets;
    const config::dialect spoken = from == origin::text ? dialect_ : config::dialect::automatic;
    const std::string lone_route = only && !only->empty() ? *only : "route";
    config::route_set set =
        config::read_route_texts({{file_name, text}}, variables(), found, secrets, spoken, config::mq_bridge_form::library, lone_route);
    if (from != origin::text && std::ranges::any_of(set.files, &config::route_file::is_translated))
        return failure{status::bad_config, R"(an endpoint has the key "middlewares"; write "steps", in the opposite order)"};
    // Applications show only warnings by default, and a dialect that nobody has asked for changes the formats.
    const core::log_level level = spoken == config::dialect::automatic ? core::log_level::warning : core::log_level::info;
    for (const std::string& note : config::mq_bridge::dialect_notes(set)) log_.write(level, "", "", note);
    for (config::route_file& file : set.files)
        for (config::route_shape& each : file.routes) {
            each.states_edition |= states_edition_ && !file.is_translated;
            each.is_named &= from != origin::unnamed_code && from != origin::unnamed_publisher;
            each.is_publisher = from == origin::publisher || from == origin::unnamed_publisher;
        }
    if (only && !found.has_errors() && !set.files.empty()) select_route(set.files.front(), *only, own != nullptr, found);
    if (from == origin::text) refuse_settings(set.all_settings(), file_name, spellings_, found);
    refuse_services(set, found);
    auto types = std::make_shared<config::known_types>();
    checked_routes out;
    {
        std::lock_guard lock{types_mutex_};
        *types = own_types_;
        if (own) types->handlers.add(route::own_handler_name, own);
        if (!host::check_required_plugins(set, catalogue_, found)) set.files.clear();  // no plugin may be loaded
        // Each round knows the types of one more level of endpoints in endpoints.
        for (auto unknown = set.unknown_names(*types); !unknown.empty(); unknown = set.unknown_names(*types))
            host::look_up(unknown, catalogue_, *types);
        for (; warnings_told_ < catalogue_.warnings().size(); ++warnings_told_)
            log_.write(core::log_level::warning, "", "", catalogue_.warnings()[warnings_told_]);
    }
    out.routes = config::plan_routes(set, *types, found, secrets);
    if (from == origin::text && !states_edition_ && !set.files.empty() && config::mq_bridge::may_be_of_mq_bridge(set.files.front(), found))
        found.append_to_retired(file_name, "; if this configuration is mq-bridge's, use " + spellings_.dialect);
    for (const config::planned_route& planned : out.routes)
        if (!planned.feeder.empty())
            found.error({}, planned.feeder,
                        R"(a buffer's "to" needs the program mqbridge; remove it, and add a route that reads the buffer)");
    if (from != origin::text)
        for (config::planned_route& planned : out.routes) clear_step_lines(planned.definition);
    log_.add_secrets(secrets);
    std::vector<std::string> errors;
    for (config::finding& f : config::distinct_findings(found)) {
        if (from != origin::text) f.file.clear(), f.at = {};  // no place that somebody has written
        if (f.how == config::severity::error)
            errors.push_back(log_.without_secrets(f.line()));
        else
            log_.write(core::log_level::warning, "", "", f.line());
    }
    for (const config::planned_route& r : out.routes)
        if (!r.broken.empty()) errors.push_back(log_.without_secrets(r.definition.name + ": " + r.broken));
    if (!errors.empty()) return failure{status::bad_config, all_lines(errors)};
    std::erase_if(out.routes, [](const config::planned_route& r) { return !r.is_enabled; });
    out.types = std::move(types);
    return out;
}

}  // namespace mqb::embedding
