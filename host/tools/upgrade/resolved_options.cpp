#include "host/tools/upgrade/resolved_options.hpp"

#include "core/route/state_path.hpp"
#include "core/step_builder.hpp"
#include "host/config/editions/vocabulary.hpp"
#include "host/tools/upgrade/options_of.hpp"

#include <boost/json/parse.hpp>

#include <algorithm>
#include <set>

namespace mqb::host::upgrade {

namespace {

namespace json = boost::json;

json::value parsed_options(const std::string& text) {
    json::parse_options limits;
    limits.max_depth = 2 * config::deepest;
    limits.allow_invalid_utf8 = true;
    return json::parse(text.empty() ? "{}" : text, {}, limits);
}

void drop_ineffective(json::value& value, const config::schema& schema) {
    if (value.is_array() && schema.items)
        for (json::value& item : value.get_array()) drop_ineffective(item, *schema.items);
    if (!value.is_object()) return;
    for (const config::property& option : schema.properties)
        if (config::is_without_effect(option.what)) value.get_object().erase(option.name);
    for (auto& member : value.get_object()) {
        const config::property* const option = schema.find(member.key());
        if (option || schema.others) drop_ineffective(member.value(), option ? option->what : *schema.others);
    }
}

bool holds_only_defaults(const json::value& value, const config::schema& schema) {
    if (!value.is_object()) return schema.standard && !schema.is_default_implied && value == parsed_options(*schema.standard);
    return std::ranges::all_of(value.get_object(), [&](const json::key_value_pair& member) {
        const config::property* const option = schema.find(member.key());
        return option != nullptr && holds_only_defaults(member.value(), option->what);
    });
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

// A pin of a nested option creates the map around it, and edition 2 removes a null that stops a default.
void drop_traces_of_pins(json::object& options, const config::schema& schema) {
    for (const config::surface_rule& rule : schema.appearance->rules) {
        if (rule.what != config::surface_rule::action::set_default && rule.what != config::surface_rule::action::ask) continue;
        const std::string name = rule.option.substr(0, rule.option.find('.'));
        const config::property* const option = schema.find(name);
        const json::value* const value = options.if_contains(name);
        if (option == nullptr || value == nullptr) continue;
        if (name == rule.option ? value->is_null() : holds_only_defaults(*value, option->what)) options.erase(name);
    }
}

json::value effective_options(const std::string& text, const config::schema& schema) {
    json::value options = parsed_options(text);
    if (schema.appearance && !schema.appearance->shorthand.empty()) expand_shorthand(options, schema);
    if (schema.appearance && options.is_object()) drop_traces_of_pins(options.get_object(), schema);
    drop_ineffective(options, schema);
    return options;
}

json::array requirements_of(const json::object& options) {
    std::set<std::string> names;
    if (const json::value* const single = options.if_contains("required_delivery")) names.emplace(single->as_string());
    if (const json::value* const list = options.if_contains("require"))
        for (const json::value& item : list->as_array()) names.emplace(item.as_string());
    json::array sorted;
    for (const std::string& name : names) sorted.emplace_back(name);
    return sorted;
}

json::object route_options_of(const config::planned_route& route) {
    json::object options = parsed_options(route.options_json).as_object();
    options["require"] = requirements_of(options);
    for (const char* const key : {"input", "output", "handler", "required_delivery"}) options.erase(key);
    options["ordered"] = route.definition.keep_order;
    options["send_window"] = route.definition.send_window;
    if (route.definition.send_window_ceiling != 0) options["send_window_ceiling"] = route.definition.send_window_ceiling;
    options["shutdown_timeout_ms"] = route.definition.shutdown_timeout.count();
    json::object& limits = options["dead_letters"].emplace_object();
    limits["max_bytes"] = route.definition.dead_letters.max_bytes;
    if (route.max_letter_age.count() != 0) limits["max_age_ms"] = route.max_letter_age.count();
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
    route_describer(const config::known_types& types, identities shown) : types_(types), shows_all_(shown == identities::all) {
        add_built_in(built_in_);
    }

    json::object describe(const config::planned_route& route) {
        route_ = &route.definition;
        json::object result;
        result["options"] = route_options_of(route);
        result["input"] = endpoint(route_->input);
        result["output"] = endpoint(route_->output);
        if (route_->dead_letters.endpoint) result["dead_letters"] = endpoint(*route_->dead_letters.endpoint);
        for (const core::middleware_definition& step : route_->output.middlewares)
            if (step.made_by) result["handler"] = component(step, options_of(step.made_by), true);
        return result;
    }

private:
    json::object endpoint(const core::endpoint_definition& definition) {
        const config::schema& schema = options_of(types_.endpoints.find(definition.type));
        json::object result = component(definition, schema, !built_in_.endpoints.find(definition.type));
        json::array& steps = result["steps"].as_array();
        for (const core::middleware_definition& step : definition.middlewares) {
            const config::schema& options = options_of(types_.middlewares.find(step.type));
            if (step.made_by || (options.appearance && options.appearance->is_without_effect)) continue;
            const bool has_surface = options.appearance && options.appearance->is_declared;
            steps.insert(steps.begin(), component(step, options, (shows_all_ || !has_surface) && !built_in_.middlewares.find(step.type)));
            json::object& described = steps.front().as_object();
            if (!step.name.empty()) described["name"] = step.name;
            if (!step.when.empty()) described["when"] = step.when;
            if (step.on_error != core::step_error_policy::fail) described["on_error"] = core::to_text(step.on_error);
        }
        return result;
    }

    json::object nested_part(const core::nested_definition& part) {
        if (!part.store) return endpoint(part.endpoint);
        return component(part.endpoint, options_of(part.store), shows_all_ && !built_in_.stores.find(part.endpoint.type));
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
    bool shows_all_;
    config::known_types built_in_;
    const core::route_definition* route_ = nullptr;
};

}  // namespace

json::value resolved_options(const loaded_routes& loaded, identities shown) {
    route_describer describer{loaded.types, shown};
    json::object result;
    result["settings"] = settings_of(loaded.set);
    json::object& routes = result["routes"].emplace_object();
    for (const config::planned_route& route : loaded.routes) routes[route.definition.name] = describer.describe(route);
    return result;
}

std::optional<std::string> first_difference(const json::value& first, const json::value& second, const std::string& path) {
    if (first == second) return std::nullopt;
    if (first.is_array() && second.is_array() && first.get_array().size() == second.get_array().size())
        for (std::size_t i = 0; i < first.get_array().size(); ++i)
            if (auto found = first_difference(first.at(i), second.at(i), path + '[' + std::to_string(i) + ']')) return found;
    if (!first.is_object() || !second.is_object()) return path;
    for (const auto& member : first.get_object()) {
        const json::value* const other = second.get_object().if_contains(member.key());
        if (other == nullptr) return config::joined(path, member.key());
        if (auto found = first_difference(member.value(), *other, config::joined(path, member.key()))) return found;
    }
    for (const auto& member : second.get_object())
        if (!first.get_object().contains(member.key())) return config::joined(path, member.key());
    return path;
}

}  // namespace mqb::host::upgrade
