#include "host/tools/explain/resolved_options.hpp"

#include "core/route/chain/state_path.hpp"
#include "core/step_builder.hpp"
#include "host/config/surface/surface.hpp"

#include <boost/json/parse.hpp>

#include <algorithm>
#include <set>

namespace mqb::host {

namespace {

namespace json = boost::json;

// A missing factory and a malformed schema give a schema without properties.
template <class Factory>
const config::schema& options_of(const Factory* factory) {
    const auto options = config::read_schema(factory ? factory->schema() : "{}");
    return options ? **options : **config::read_schema("{}");
}

json::value parsed_options(const std::string& text) {
    json::parse_options limits;
    limits.max_depth = 2 * config::deepest;
    limits.allow_invalid_utf8 = true;
    return json::parse(text.empty() ? "{}" : text, {}, limits);
}

void expand_shorthand(json::value& options, const config::schema& schema) {
    if (!options.is_object()) {
        json::object expanded;
        expanded[schema.appearance->shorthand] = options;
        options = std::move(expanded);
    }
    for (const config::property& option : schema.properties)
        if (option.what.standard && !option.what.is_default_implied)
            options.get_object().emplace(option.name, parsed_options(*option.what.standard));
}

json::value effective_options(const std::string& text, const config::schema& schema) {
    json::value options = parsed_options(text);
    if (schema.appearance && !schema.appearance->shorthand.empty()) expand_shorthand(options, schema);
    return options;
}

json::array requirements_of(const json::object& options) {
    std::set<std::string> names;
    if (const json::value* const list = options.if_contains("require"))
        for (const json::value& item : list->as_array()) names.emplace(item.as_string());
    json::array sorted;
    for (const std::string& name : names) sorted.emplace_back(name);
    return sorted;
}

json::object route_options_of(const config::planned_route& route) {
    json::object options = parsed_options(route.options_json).as_object();
    options["require"] = requirements_of(options);
    for (const char* const key : {"input", "output", "handler"}) options.erase(key);
    options["ordered"] = route.definition.keep_order;
    options["send_window"] = route.definition.send_window;
    if (route.definition.send_window_ceiling != 0) options["send_window_ceiling"] = route.definition.send_window_ceiling;
    options["shutdown_timeout"] = route.definition.shutdown_timeout.count();
    json::object& limits = options["dead_letters"].emplace_object();
    limits["max_bytes"] = route.definition.dead_letters.max_bytes;
    if (route.max_letter_age.count() != 0) limits["max_age"] = route.max_letter_age.count();
    limits["stop_after"] = route.definition.dead_letters.stop_after;
    if (route.definition.dead_letters.replays_to_failed_branches.value_or(false)) limits["replay_to"] = "failed_branches";
    return options;
}

json::object settings_of(const config::settings& given) {
    json::object settings;
    json::array& plugins = settings["plugins"].emplace_array();
    for (const std::string& file : given.plugins) plugins.emplace_back(file);
    if (!given.state_dir.empty()) settings["state_dir"] = given.state_dir;
    json::object& log = settings["log"].emplace_object();
    log["level"] = given.log_level.empty() ? "info" : given.log_level;
    log["format"] = given.log_format.empty() ? "human" : given.log_format;
    const auto add_service = [&](const char* key, const config::service_setting& service) {
        if (service.value) settings[key] = parsed_options(config::free_json(*service.value));
    };
    add_service("metrics_addr", given.metrics_addr);
    add_service("admin", given.admin);
    add_service("coordinator", given.coordinator);
    add_service("state", given.state);
    add_service("journal", given.journal);
    add_service("otel", given.otel);
    add_service("memory_limit", given.memory_limit);
    add_service("replicas", given.replicas);
    return settings;
}

class route_describer {
public:
    explicit route_describer(const config::known_types& types) : types_(types) { add_built_in(built_in_); }

    json::object describe(const config::planned_route& route) {
        route_ = &route.definition;
        json::object result;
        result["options"] = route_options_of(route);
        result["input"] = endpoint(route_->input);
        result["output"] = endpoint(route_->output);
        if (route_->dead_letters.endpoint) result["dead_letters"] = endpoint(*route_->dead_letters.endpoint);
        for (const core::middleware_definition& step : route_->output.middlewares)
            if (step.made_by) result["handler"] = component(step, options_of(step.made_by.get()), true);
        return result;
    }

private:
    json::object endpoint(const core::endpoint_definition& definition) {
        const config::schema& schema = options_of(types_.endpoints.find(definition.type).get());
        json::object result = component(definition, schema, !built_in_.endpoints.find(definition.type));
        json::array& steps = result["steps"].as_array();
        for (const core::middleware_definition& step : definition.middlewares) {
            const config::schema& options = options_of(types_.middlewares.find(step.type).get());
            if (step.made_by) continue;
            const bool has_surface = options.appearance && options.appearance->is_declared;
            steps.insert(steps.begin(), component(step, options, !has_surface && !built_in_.middlewares.find(step.type)));
            json::object& described = steps.front().as_object();
            if (!step.name.empty()) described["name"] = step.name;
            if (!step.when.empty()) described["when"] = step.when;
            if (step.on_error != core::step_error_policy::fail) described["on_error"] = core::to_text(step.on_error);
        }
        return result;
    }

    json::object nested_part(const core::nested_definition& part) {
        if (!part.store) return endpoint(part.endpoint);
        return component(part.endpoint, options_of(part.store.get()), false);
    }

    // Only plugins receive their identity and its directory, so built-in components keep no state under it.
    template <class Definition>
    json::object component(const Definition& definition, const config::schema& schema, bool has_identity) {
        json::object result;
        result["type"] = definition.type;
        if (has_identity) result["identity"] = core::state_path(*route_, definition.path);
        result["options"] = effective_options(definition.config, schema);
        result["steps"].emplace_array();
        json::object& nested = result["nested"].emplace_object();
        for (const core::nested_definition& part : definition.nested) nested[part.where] = nested_part(part);
        return result;
    }

    const config::known_types& types_;
    config::known_types built_in_;
    const core::route_definition* route_ = nullptr;
};

}  // namespace

json::value resolved_options(const loaded_routes& loaded) {
    route_describer describer{loaded.types};
    json::object result;
    result["settings"] = settings_of(loaded.set);
    json::object& routes = result["routes"].emplace_object();
    for (const config::planned_route& route : loaded.routes) routes[route.definition.name] = describer.describe(route);
    return result;
}

}  // namespace mqb::host
