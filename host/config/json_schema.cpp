#include "host/config/json_schema.hpp"

#include "core/schema/component_traits.hpp"
#include "host/config/duration.hpp"
#include "host/config/route_options.hpp"
#include "host/config/scalar.hpp"
#include "host/config/schema.hpp"
#include "host/config/surface/shown_options.hpp"
#include "host/config/test_schema.hpp"
#include "host/config/tracing.hpp"

#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <set>

namespace mqb::config {

namespace {

namespace json = boost::json;

json::string_view view(const std::string& text) { return {text.data(), text.size()}; }

json::object reference(const std::string& name) { return {{"$ref", view("#/$defs/" + name)}}; }

// In a text that has a variable any scalar may be hidden.
json::object with_variable() { return {{"type", "string"}, {"pattern", "\\$\\{"}}; }

json::object scalar_of(std::uint32_t type, const schema& from) {
    json::object out;
    if (type == is_string) {
        out["type"] = "string";
        if (from.shortest != 0) out["minLength"] = from.shortest;
        if (from.choices.empty()) return out;
        json::array all;
        for (const std::string& choice : from.choices) all.emplace_back(view(choice));
        return {{"anyOf", json::array{json::object{{"enum", std::move(all)}}, with_variable()}}};
    }
    out["type"] = type == is_bool ? "boolean" : type == is_integer ? "integer" : "number";
    if (from.minimum) out["minimum"] = *from.minimum;
    if (from.maximum) out["maximum"] = *from.maximum;
    return out;
}

json::object duration_form() {
    const json::object text{{"type", "string"}, {"pattern", "^(0|[-+]?(P.+|[0-9.].*[A-Za-z]))$"}};
    return {{"anyOf", json::array{text, json::object{{"const", 0}}, with_variable()}}};
}

// The annotations stay at the top, where editors read them.
void add_alternative(json::value& option, json::object form) {
    json::object& first = option.as_object();
    json::object either;
    for (const char* const key : {"description", "default", "deprecated"}) {
        if (const json::value* const annotation = first.if_contains(key)) either[key] = *annotation;
        first.erase(key);
    }
    json::array forms;
    if (const json::value* const present = first.if_contains("anyOf"))
        forms = present->as_array();
    else
        forms.emplace_back(std::move(first));
    forms.emplace_back(std::move(form));
    either["anyOf"] = std::move(forms);
    option = std::move(either);
}

// `tls: true`, or a map `tls` with the files that a schema has at its top.
void add_tls_forms(const schema& options, json::object& properties) {
    if (json::value* const tls = properties.if_contains("tls")) {
        if (!find_dotted(options, "tls.required")) return;
        add_alternative(*tls, json::object{{"type", "boolean"}});
        add_alternative(*tls, with_variable());
    } else if (!options.find("required") && (options.find("ca_file") || options.find("cert_file"))) {
        properties["tls"] = json::object{{"type", "object"}, {"description", "The certificate files, such as `ca_file`."}};
    }
}

// One configuration, as one side of an endpoint sees it.
class writer {
public:
    explicit writer(std::uint32_t side, const known_types* types = nullptr) : side_(side), types_(types) {}

    json::object write(const schema& from) {
        if (from.appearance) note_rules(from);
        json::object out = from.names_format && types_ ? form(with_plugin_formats(from)) : form(from);
        if (!from.description.empty()) out["description"] = view(from.description);
        if (from.is_deprecated) out["deprecated"] = true;
        if (from.standard && !from.is_endpoint) {
            boost::system::error_code failed;
            json::value value = json::parse(view(*from.standard), failed);
            if (from.duration_step_ms != 0 && value.is_int64()) value = view(duration_spelling(value.get_int64()));
            if (!failed) out["default"] = std::move(value);
        }
        return out;
    }

private:
    void note_rules(const schema& options) {
        for (const surface_rule& rule : options.appearance->rules) {
            const bool sets_default = rule.what == surface_rule::action::set_default;
            const property* const option = find_dotted(options, rule.option);
            if (!option || (rule.sides & side_) == 0) continue;
            if (sets_default) defaulted_.insert(option);
            if (sets_default || rule.what == surface_rule::action::ask) pinnable_.insert(option);
        }
    }

    json::object common_form(const shown_option& option) {
        schema value = option.value;
        if (pinnable_.contains(option.own)) value.standard.reset();  // a rule decides it
        if (option.is_duration()) value.types = 0;
        json::object out = write(value);
        if (option.is_duration()) out["anyOf"] = duration_form().at("anyOf");
        return out;
    }

    static void allow_null(const shown_option& option, json::object& properties) {
        add_alternative(properties[option.name], json::object{{"type", "null"}});
        for (const std::string& alias : option.value.aliases)
            if (properties.contains(alias)) add_alternative(properties[alias], json::object{{"type", "null"}});
    }

    void add_common_names(const std::vector<shown_option>& options, json::object& properties) {
        for (const shown_option& option : options) {
            if (option.common && properties.contains(option.name))
                add_alternative(properties[option.name], common_form(option));
            else if (option.common)
                properties[option.name] = common_form(option);
            if (!option.own || pinnable_.contains(option.own)) allow_null(option, properties);
        }
    }

    schema with_plugin_formats(schema option) const {
        for (const auto& [name, format] : types_->formats)
            if (format.problem.empty() && std::ranges::count(option.choices, name) == 0) option.choices.push_back(name);
        return option;
    }

    json::object form(const schema& from) {
        if (from.is_endpoint) {
            const std::uint32_t side = from.endpoint_side == 0 ? side_ : from.endpoint_side;
            if (side == 3) return {{"anyOf", json::array{reference("input"), reference("output")}}};
            json::object endpoint = reference(side == core::consumer_side ? "input" : "output");
            if (from.properties.empty()) return endpoint;
            return {{"anyOf", json::array{std::move(endpoint), options_beside_endpoint(from)}}};
        }
        if (!from.store.empty()) return {{"type", json::array{"string", "object"}}, {"description", view(from.description)}};
        if (from.duration_step_ms != 0) return duration_form();
        if (from.is_size)
            return {{"anyOf", json::array{json::object{{"type", "integer"}, {"minimum", 0}},
                                          json::object{{"type", "string"}, {"pattern", "^[0-9]+ *(k|M|G|B|kB|KB|MB|GB|KiB|MiB|GiB)?$"}},
                                          with_variable()}}};
        if (from.types == 0) return {};
        json::array any;
        for (const std::uint32_t type : {is_bool, is_integer, is_number, is_string})
            if ((from.types & type) != 0) any.emplace_back(scalar_of(type, from));
        if ((from.types & (is_bool | is_integer | is_number)) != 0 && (from.types & is_string) == 0) any.emplace_back(with_variable());
        if ((from.types & is_array) != 0) any.emplace_back(list(from));
        if (from.joins_list && (from.types & is_array) == 0)
            any.emplace_back(json::object{{"type", "array"}, {"items", json::object{{"type", "string"}}}});
        if (from.is_pair_list())
            any.emplace_back(json::object{{"type", "object"},
                                          {"additionalProperties", json::object{{"type", json::array{"string", "number", "boolean"}}}}});
        if ((from.types & is_object) != 0) any.emplace_back(map(from));
        if ((from.types & is_null) != 0) any.emplace_back(json::object{{"type", "null"}});
        if (any.size() == 1) return std::move(any.front().get_object());
        return {{"anyOf", std::move(any)}};
    }

    // A map with at least one of the options. Its other keys are those of an endpoint, which only the host then checks.
    json::object options_beside_endpoint(const schema& from) {
        json::object out = map(from);
        out.erase("additionalProperties");
        json::array one_of_them;
        for (const auto& option : out.at("properties").as_object())
            one_of_them.emplace_back(json::object{{"required", json::array{option.key()}}});
        out["allOf"] = json::array{json::object{{"anyOf", std::move(one_of_them)}}};
        return out;
    }

    json::object list(const schema& from) {
        json::object out{{"type", "array"}};
        if (from.items) out["items"] = write(*from.items);
        return out;
    }

    json::object map(const schema& from) {
        json::object out{{"type", "object"}}, properties;
        json::array required, rules;
        const std::vector<shown_option> shown = shown_options(from, side_);
        for (const property& p : from.properties) {
            if ((p.what.sides & side_) == 0) continue;
            json::object written = write(p.what);
            json::array names{view(p.name)};
            for (const std::string& alias : p.what.aliases) {
                if (alias == p.what.consumer_alias && side_ == core::publisher_side) continue;
                json::object other = written;
                other["description"] = view("An alias of `" + p.name + "`.");
                properties[view(alias)] = std::move(other);
                names.emplace_back(view(alias));
            }
            properties[view(p.name)] = std::move(written);
            if (!p.is_required || defaulted_.contains(&p)) continue;
            for (const shown_option& option : shown)
                if (option.own == &p && option.name != p.name) names.emplace_back(view(option.name));
            if (names.size() == 1) {
                required.push_back(std::move(names.front()));
                continue;
            }
            json::array one_of_them;
            for (const json::value& name : names) one_of_them.emplace_back(json::object{{"required", json::array{name}}});
            rules.emplace_back(json::object{{"anyOf", std::move(one_of_them)}});
        }
        add_common_names(shown, properties);
        add_tls_forms(from, properties);
        if (!properties.empty()) out["properties"] = std::move(properties);
        if (!required.empty()) out["required"] = std::move(required);
        if (!rules.empty()) out["allOf"] = std::move(rules);
        if (from.others) {
            out["additionalProperties"] = write(*from.others);
        } else if (!from.takes_others) {
            out["additionalProperties"] = false;
        }
        return out;
    }

    std::uint32_t side_;
    const known_types* types_;
    std::set<const property*> defaulted_;  // by a rule
    std::set<const property*> pinnable_;   // null turns their rules off
};

json::object configuration(std::string_view text, std::uint32_t side, const known_types& types) {
    const auto read = read_schema(text);
    if (!read) return {};
    json::object out = writer{side, &types}.write(**read);
    const bool needs_nothing =
        std::none_of((*read)->properties.begin(), (*read)->properties.end(), [](const property& p) { return p.is_required; });
    // A name with nothing behind it means all defaults.
    if (needs_nothing && (*read)->takes(is_object) && !(*read)->is_endpoint)
        return {{"anyOf", json::array{std::move(out), json::object{{"type", "null"}}}}};
    return out;
}

template <class Factory>
void add_types(const known_types& types, const core::factory_registry<Factory>& from, const std::string& prefix, std::uint32_t side,
               json::object& defs, json::object& properties) {
    for (const std::string& name : from.names()) {
        const auto factory = from.find(name);
        if ((factory->sides() & side) == 0) continue;
        const std::string def = prefix + name;
        defs[view(def)] = configuration(factory->schema(), side, types);
        properties[view(name)] = reference(def);
    }
}

// `stdin` or `stdout` is `file` without its path.
void add_standard_stream(const std::string& side, json::object& defs, json::object& types) {
    const std::string name = side == "input" ? "stdin" : "stdout";
    const json::value* const file = defs.if_contains(side + "-file");
    if (!file || !file->as_object().contains("properties") || types.contains(name)) return;
    json::value stream = *file;
    stream.as_object().erase("required");
    stream.at("properties").as_object().erase("path");
    add_alternative(stream, json::object{{"type", "null"}});
    defs[side + '-' + name] = std::move(stream);
    types[name] = reference(side + '-' + name);
}

json::object custom() {
    return {{"type", "object"},
            {"description", "The long form of `NAME: config`."},
            {"properties", json::object{{"name", json::object{{"type", "string"}}}, {"config", true}}},
            {"required", json::array{"name"}},
            {"additionalProperties", false}};
}

// One of `types`, and the keys that every step takes. A plugin with the name of such a key keeps it.
json::object step_of(json::object types) {
    types["ref"] = json::object{{"type", "string"}, {"description", "The name of a list of steps under `step_lists`."}};
    const json::object keys{
        {"name", {{"type", "string"}, {"description", "Names the step in errors, counts and commands. It is unique in its route."}}},
        {"when", {{"type", json::array{"string", "boolean"}}, {"description", "A condition. Other messages skip the step."}}},
        {"on_error",
         {{"enum", json::array{"fail", "drop", "pass"}}, {"description", "Sets what happens to a message on which the step fails."}}}};
    json::array choices;
    for (const auto& type : types) {
        json::object choice{{"required", json::array{type.key()}}};
        if (keys.contains(type.key())) choice["maxProperties"] = 1;
        choices.emplace_back(std::move(choice));
    }
    for (const auto& key : keys) {
        const auto [existing, is_new] = types.emplace(key.key(), key.value());
        if (!is_new) existing->value() = json::object{{"anyOf", json::array{existing->value(), key.value()}}};
    }
    return {{"type", "object"}, {"properties", std::move(types)}, {"additionalProperties", false}, {"oneOf", std::move(choices)}};
}

// A step, or a list of them, as an alias gives.
json::object step_or_list(const std::string& definition) {
    return {{"anyOf", json::array{reference(definition), json::object{{"type", "array"}, {"items", reference(definition)}}}}};
}

// Each type takes the options of either side, because the steps before it decide on which one it runs.
json::object route_step(const known_types& types, const json::object& defs) {
    json::object properties{{"custom", custom()}};
    for (const std::string& name : types.middlewares.names()) {
        json::array forms;
        for (const std::string& definition : {"input-middleware-" + name, "output-middleware-" + name})
            if (defs.contains(view(definition))) forms.emplace_back(reference(definition));
        const bool fits_either_side = core::step_traits(name, types.middlewares).sides_differ.empty();
        if (!forms.empty() && fits_either_side) properties[view(name)] = json::object{{"anyOf", std::move(forms)}};
    }
    return step_of(std::move(properties));
}

// `steps`, and one key that names a type.
void add_side(const known_types& types, const std::string& name, std::uint32_t side, json::object& defs) {
    json::object steps{{"custom", custom()}};
    add_types(types, types.middlewares, name + "-middleware-", side, defs, steps);
    defs[view(name + "-middleware")] = step_of(std::move(steps));
    json::object keys{
        {"custom", custom()},
        {"ref", json::object{{"type", "string"}, {"description", "The name of an endpoint that is defined under `endpoints`."}}}};
    add_types(types, types.endpoints, name + '-', side, defs, keys);
    add_standard_stream(name, defs, keys);
    // One type, and beside it only steps; an output may say nothing at all.
    json::object by_itself{{"maxProperties", 1}};
    if (side == core::consumer_side) by_itself["minProperties"] = 1;
    json::object step_list{{"type", "array"},
                           {"description", "The endpoint's steps. A message passes through them from top to bottom."},
                           {"items", step_or_list(name + "-middleware")}};
    json::object with_steps{{"required", json::array{"steps"}}};
    json::object with_list{{"minProperties", 2}, {"maxProperties", 2}};
    if (const json::value* plugin_type = keys.if_contains("steps")) {
        step_list = json::object{{"anyOf", json::array{step_list, *plugin_type}}};
        with_steps["minProperties"] = 2;
    }
    keys["steps"] = std::move(step_list);
    json::array key_names;
    for (const auto& key : keys) key_names.emplace_back(key.key());
    json::object with_type{{"propertyNames", json::object{{"enum", std::move(key_names)}}},
                           {"if", std::move(with_steps)},
                           {"then", std::move(with_list)},
                           {"else", std::move(by_itself)}};
    // Only the host knows which options can stand beside `ref`.
    json::object endpoint{{"type", "object"},
                          {"properties", std::move(keys)},
                          {"if", json::object{{"required", json::array{"ref"}}}},
                          {"else", std::move(with_type)}};
    if (side == core::consumer_side) {
        defs[view(name)] = std::move(endpoint);
    } else {
        defs[view(name)] = {{"anyOf", json::array{json::object{{"type", "null"}}, json::object{{"const", "null"}}, std::move(endpoint)}}};
    }
}

json::object required_plugins_key() {
    const json::object sum{{"type", "string"}, {"pattern", "^[0-9a-fA-F]{64}$"}};
    const json::object version{{"type", json::array{"string", "number"}},
                               {"description", "A version such as `1.2.0`, or comparisons such as `>=1.2, <2`."}};
    const json::object checksum{{"anyOf", json::array{sum, json::object{{"type", "array"}, {"items", sum}, {"minItems", 1}}}},
                                {"description", "The checksum that `mqbridge plugins --all` shows, or a list of allowed ones."}};
    const json::object requirement{{"type", "object"},
                                   {"properties", json::object{{"version", version}, {"checksum", checksum}}},
                                   {"minProperties", 1},
                                   {"additionalProperties", false}};
    return {{"type", json::array{"object", "null"}},
            {"description", "The versions or checksums that plugins must have, by their names."},
            {"additionalProperties", requirement}};
}

json::object setting_keys() {
    const json::object text{{"type", "string"}};
    const json::object level{{"enum", json::array{"trace", "debug", "info", "warn", "warning", "error", ""}}};
    json::object out{
        {"plugins", json::object{{"type", "array"}, {"items", text}, {"description", "Plugin files to load, as with --plugin."}}},
        {"state_dir", text},
        {"log",
         json::object{{"type", "object"},
                      {"properties", json::object{{"level", level}, {"format", json::object{{"enum", json::array{"human", "json", ""}}}}}},
                      {"additionalProperties", false}}},
        {"shutdown_timeout", writer{3}.write(route_schema().find("shutdown_timeout")->what)},
        {"env_vars",
         json::object{{"type", "object"}, {"description", "Values for `${NAME}` that apply when the environment does not set NAME."}}},
        {"endpoints",
         json::object{{"type", "object"},
                      {"description", "Named endpoints, which routes use with `ref: NAME`."},
                      {"additionalProperties", json::object{{"anyOf", json::array{reference("input"), reference("output")}}}}}}};
    const json::object any_step{
        {"anyOf", json::array{step_or_list("step"), reference("input-middleware"), reference("output-middleware")}}};
    out["step_lists"] = json::object{{"type", "object"},
                                     {"description", "Named lists of steps, which other lists use with `ref: NAME`."},
                                     {"additionalProperties", json::object{{"type", "array"}, {"items", any_step}}}};
    out["tests"] = writer{3}.write(test_schema());
    out["edition"] = json::object{{"const", 2}, {"description", "Lets a route start that a release before 0.6.0 has run."}};
    out["envVars"] = out["env_vars"];
    out["required_plugins"] = required_plugins_key();
    const json::array map_or_empty{json::object{{"type", "object"}}, json::object{{"enum", json::array{"", nullptr}}}};
    out["metrics_addr"] = json::object{{"type", json::array{"string", "null"}},
                                       {"description", "The address that serves metrics, health checks and the live page."}};
    out["admin"] =
        json::object{{"anyOf", map_or_empty}, {"description", "The options of the admin listener, such as `metrics_addr` and `token`."}};
    out["coordinator"] = json::object{{"anyOf", map_or_empty}, {"description", "The service that grants the leases of exclusive routes."}};
    out["memory_limit"] = json::object{{"type", json::array{"string", "integer"}},
                                       {"description", "The target for the host's resident memory: a size, `auto` or `none`."}};
    out["replicas"] = json::object{{"type", json::array{"integer", "string", "object"}},
                                   {"description", "The number of hosts that run these routes, or a map with `count` and its options."}};
    out["permanent_state_dir"] = json::object{
        {"type", json::array{"boolean", "string"}},
        {"description", "Declares that the state directory outlives the host, so that messages may spend long backoffs in it."}};
    out["state"] = json::object{{"type", "object"}, {"description", "The server that keeps the state: its `url`, and a `deployment`."}};
    out["journal"] = writer{3}.write(journal_schema());
    out["otel"] = json::object{{"type", "object"}, {"description", "Traces all routes. It takes the options of the step `otel`."}};
    return out;
}

}  // namespace

std::string json_schema(const known_types& types) {
    json::object defs;
    add_side(types, "input", core::consumer_side, defs);
    add_side(types, "output", core::publisher_side, defs);
    defs["step"] = route_step(types, defs);
    json::object route = writer{3}.write(route_schema());
    route["properties"].at("steps").as_object()["items"] = step_or_list("step");
    json::object repeatable = route;
    repeatable["properties"].as_object()["for_each"] =
        json::object{{"type", json::array{"array", "string"}},
                     {"description", "The rows for which the route is repeated: a list, or the path of a CSV, YAML or JSON file."}};
    defs["route"] = std::move(repeatable);

    const json::object settings = setting_keys();
    json::object named = settings;
    named["routes"] = json::object{{"type", json::array{"object", "null"}}, {"additionalProperties", reference("route")}};
    // One route by itself: its keys and the settings side by side.
    json::object lone = route;
    for (const auto& [key, value] : settings)
        if (!lone["properties"].get_object().contains(key)) lone["properties"].get_object().emplace(key, value);
    const json::object free_keys{{"^x-", true}};
    lone["patternProperties"] = free_keys;
    const auto file_with = [&](const json::object& keys) {
        return json::object{{"properties", keys}, {"patternProperties", free_keys}, {"additionalProperties", false}};
    };
    json::object out{{"$schema", "https://json-schema.org/draft/2020-12/schema"},
                     {"title", "mqbridge route file"},
                     {"type", json::array{"object", "null"}},
                     {"if", json::object{{"required", json::array{"routes"}}}},
                     {"then", file_with(named)},
                     {"else", json::object{{"if", json::object{{"anyOf", json::array{json::object{{"required", json::array{"input"}}},
                                                                                     json::object{{"required", json::array{"output"}}}}}}},
                                           {"then", std::move(lone)},
                                           {"else", file_with(settings)}}},
                     {"$defs", std::move(defs)}};
    return json::serialize(out);
}

}  // namespace mqb::config
