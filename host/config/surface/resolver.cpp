#include "host/config/surface/resolver.hpp"

#include "core/schema/component_description.hpp"
#include "host/config/schema_validator.hpp"
#include "host/config/steps.hpp"
#include "host/config/surface/option_forms.hpp"
#include "host/config/surface/option_tree.hpp"
#include "host/config/surface/rule_runner.hpp"

#include <algorithm>
#include <array>

namespace mqb::config {

namespace {

// The planner reports a route that is larger.
constexpr std::size_t max_surveyed_endpoints = 10'000;
constexpr std::size_t max_surveyed_depth = 64;

// Whether the text names a key that needs `source_metadata`. Steps and captures set the others by themselves.
bool has_source_key(std::string_view text) {
    constexpr std::string_view prefix = "mqb.src.";
    constexpr std::array independent{"association", "cdc", "connect", "http", "reply", "schema", "split", "stamp"};
    for (std::size_t at = text.find(prefix); at != std::string_view::npos; at = text.find(prefix, at + 1)) {
        const std::string_view name = text.substr(at + prefix.size());
        if (std::ranges::none_of(independent, [name](std::string_view start) { return name.starts_with(start); })) return true;
    }
    return false;
}

// `$meta` without a key would copy what `source_metadata` adds into the message.
bool mentions_all_metadata(const node_ptr& value) {
    constexpr std::string_view name = "$meta";
    if (!value) return false;
    const std::string_view text = value->text;
    for (std::size_t at = text.find(name); at != std::string_view::npos; at = text.find(name, at + 1)) {
        const std::string_view rest = text.substr(at + name.size());
        if (!rest.starts_with('.') && !rest.starts_with("['") && !rest.starts_with("[\"")) return true;
    }
    return std::ranges::any_of(value->items, mentions_all_metadata) ||
           std::ranges::any_of(value->entries, mentions_all_metadata, &entry::value);
}

bool mentions_source(const node_ptr& value) {
    if (!value) return false;
    return has_source_key(value->text) || std::ranges::any_of(value->items, mentions_source) ||
           std::ranges::any_of(value->entries,
                               [&](const entry& member) { return has_source_key(member.key) || mentions_source(member.value); });
}

template <class Texts>
boost::json::array json_list(const Texts& texts) {
    boost::json::array list;
    for (const std::string& text : texts) list.emplace_back(text);
    return list;
}

bool has_external_text(const node_ptr& value) {
    return value->is_external || std::ranges::any_of(value->items, has_external_text) ||
           std::ranges::any_of(value->entries, has_external_text, &entry::value);
}

boost::json::array options_with_variables(const node_ptr& options) {
    boost::json::array names;
    if (!options) return names;
    for (const entry& option : options->entries)
        if (has_external_text(option.value)) names.emplace_back(option.key);
    return names;
}

bool has_rules(const schema& options) { return options.appearance && options.appearance->is_declared; }

// A step may encode on an input, or decode on an output.
core::side side_of_fact(std::string_view fact, core::side of_step) {
    if (fact == "typed" || fact == "infers_types" || fact == "applies_deletes" || fact == "reads_source") return core::publisher_side;
    return fact == "gives_types" ? core::consumer_side : of_step;
}

bool has_payload_token(const entry& option) {
    const node& value = *option.value;
    const auto has_token = [&](std::string_view start) { return value.text.find(start) != std::string::npos; };
    return has_token("${payload") || has_token("${expr:") || std::ranges::any_of(value.entries, has_payload_token);
}

// Such metadata may choose a row's table, and a marker does not get it.
bool derives_metadata(const typed_config& step) {
    if (!step.config) return false;
    if (step.type == "transform") return step.config->find("metadata") != nullptr;
    return step.type == "metadata" && std::ranges::any_of(step.config->entries, has_payload_token);
}

bool is_repeatable(const typed_config& step, core::side which, const core::CustomMiddlewareFactory& types) {
    const auto factory = types.find(step.type);
    if (!factory || derives_metadata(step)) return false;
    const core::component_traits& traits = core::description_of(factory).traits;
    if (step.keys.on_error) return false;
    if (step.keys.when) return traits.in_comparison == "omit";
    const bool decodes = which == core::consumer_side && !traits.sides_differ.empty();
    return decodes || !traits.in_comparison.empty();
}

// `order_by` and exactly once bring their own order.
bool leaves_order_open(const route_shape& route) {
    const core::route_definition& definition = route.definition;
    return !route.options.has_ordered && !definition.keep_order && !definition.order_by && !definition.requires_exactly_once;
}

// Inside a fanin, an input is known by its name, so that it keeps its position when others are added or removed.
std::string reader_suffix(const nesting& place, std::size_t number) {
    const auto is_fanin = [](const std::string& level) { return level.starts_with("fanin."); };
    if (!place.within.empty() && std::ranges::none_of(place.within, is_fanin)) return '_' + std::to_string(number);
    std::string suffix;
    for (const std::string& level : place.within) suffix.append("_").append(level.substr(level.find('.') + 1));
    return suffix;
}

}  // namespace

void resolver::start_route(const route_shape* route) {
    route_ = route;
    facts_ = {};
    surveyed_ = 0;
    nested_inputs_ = 0;
    positions_.clear();
    if (!route || wanted_) return;
    facts_.input = route->input_facts;
    if (route->dead_letters) facts_.input.insert("sends_dead_letters");
    facts_.reads_source = has_source_key(route->options.limits.order_by);
    facts_.is_repeatable = !route->options.handler;
    endpoint_shape input = route->input;
    endpoint_shape output = route->output;
    findings reported_later;
    assign_route_steps(route->options.steps, types_.middlewares, input, output, static_cast<bool>(route->options.handler), reported_later);
    survey(std::move(input), core::consumer_side, facts_.input, {});
    survey(std::move(output), core::publisher_side, facts_.output, {});
    facts_.is_ordered = route->definition.keep_order || (leaves_order_open(*route) && facts_.input.contains("capture"));
}

// `open` has an item for each reference and each endpoint around this one.
void resolver::survey(endpoint_shape endpoint, core::side which, std::set<std::string>& facts, std::vector<std::string> open) {
    if (++surveyed_ > max_surveyed_endpoints || open.size() > max_surveyed_depth) return;
    findings reported_later;
    endpoint = names_.resolve(std::move(endpoint), which, severity::warning, open, reported_later);
    typed_config& component = endpoint.what;
    expand_stream(component, which, reported_later);
    for (const typed_config& step : endpoint.middlewares) survey_step(step, which);
    facts_.reads_source = facts_.reads_source || mentions_source(component.config);
    if (mentions_all_metadata(component.config)) facts_.input.insert("reads_all_metadata");
    const auto factory = types_.endpoints.find(component.type);
    const auto options = read_schema(factory ? factory->schema() : "");
    if (!options) return;
    if (has_rules(**options)) {
        component.config = normalised_options(component.config, **options, {component.at, {}, which}, reported_later, {component.type});
        for (std::string& fact : rule_runner{component, **options, context_of(component, which, {})}.facts()) facts.insert(std::move(fact));
    }
    if (!component.config) return;
    open.emplace_back();
    survey_nested(*component.config, **options, [&](const node& value, const schema& slot) {
        facts_.is_repeatable = false;
        if (slot.endpoint_side == 0 || slot.endpoint_side == which)
            survey(read_endpoint(value, value.at, {}, reported_later), which, facts, open);
    });
}

void resolver::survey_nested(const node& value, const schema& against, const std::function<void(const node&, const schema&)>& visit) {
    if (against.is_endpoint) return visit(value, against);
    if (against.items)
        for (const node_ptr& item : value.items) survey_nested(*item, *against.items, visit);
    for (const entry& member : value.entries) {
        const property* const option = against.find(member.key);
        if (option || against.others) survey_nested(*member.value, option ? option->what : *against.others, visit);
    }
}

void resolver::survey_step(typed_config step, core::side which) {
    facts_.steps.insert(step.type);
    facts_.is_repeatable = facts_.is_repeatable && is_repeatable(step, which, types_.middlewares);
    facts_.reads_source = facts_.reads_source || mentions_source(step.config) || mentions_source(step.keys.when);
    if (mentions_all_metadata(step.config) || mentions_all_metadata(step.keys.when)) facts_.input.insert("reads_all_metadata");
    const auto factory = types_.middlewares.find(step.type);
    const auto options = read_schema(factory ? factory->schema() : "");
    if (!options || !has_rules(**options)) return;
    findings reported_later;
    step.config = normalised_options(step.config, **options, {step.at, {}, which}, reported_later, {step.type});
    for (const std::string& fact : rule_runner{step, **options, context_of(step, which, {})}.facts())
        (side_of_fact(fact, which) == core::consumer_side ? facts_.input : facts_.output).insert(fact);
}

// `stdin` and `stdout` are `file` with the path "-", unless a plugin has one of these names.
void resolver::expand_stream(typed_config& endpoint, core::side which, findings& found) const {
    const std::string_view name = which == core::consumer_side ? "stdin" : "stdout";
    if (endpoint.type != name || !types_.missing_endpoints.contains(endpoint.type)) return;
    auto options = endpoint.config ? std::make_shared<node>(*endpoint.config) : std::make_shared<node>();
    if (const entry* const path = options->find("path"))
        found.error(path->at, joined(endpoint.path, "path"), R"(is not an option of a standard stream; use the endpoint "file")");
    put_entry(*options, "path", {{}, endpoint.at, scalar_node("-", endpoint.at)});
    endpoint.type = "file";
    endpoint.config = std::move(options);
}

void resolver::resolve(endpoint_shape& endpoint, core::side which, const nesting& place) {
    expand_stream(endpoint.what, which, found_);
    if (which == core::consumer_side && !place.within.empty()) ++nested_inputs_;
    nesting with_steps = place;
    for (const typed_config& step : endpoint.middlewares) with_steps.steps.push_back(step.type);
    if (const auto factory = types_.endpoints.find(endpoint.what.type); factory && (factory->sides() & which) != 0)
        resolve(endpoint.what, factory->schema(), which, with_steps);
    for (typed_config& step : endpoint.middlewares)
        if (const auto factory = types_.middlewares.find(step.type)) resolve(step, factory->schema(), which, place);
    add_schema_validators(endpoint.middlewares);
}

void resolver::resolve(typed_config& component, std::string_view schema_text, core::side which, const nesting& place) {
    const auto options = read_schema(schema_text);
    if (!options) return;
    const std::size_t errors = found_.error_count();
    const option_owner owner{component.type, route_ ? route_->definition.name : "NAME",
                             [this](const std::string& name) { return is_plugin_format(name); }};
    component.config = normalised_options(component.config, **options, {component.at, component.path, which}, found_, owner);
    component.options = *options;
    component.side = which;
    component.is_refused = found_.error_count() != errors;
    if (!has_rules(**options)) return;

    rule_runner rules{component, **options, context_of(component, which, place)};
    component.facts = rules.facts();
    rules.apply(found_, positions_);
    component.config = rules.options();
    component.rule_warnings = rules.warnings();
    component.rule_fault = rules.fault();
    component.is_refused = found_.error_count() != errors;
}

rule_context resolver::context_of(const typed_config& component, core::side which, const nesting& place) const {
    static const route_shape no_route = [] {
        route_shape route;
        route.definition.name = "route";
        return route;
    }();
    const route_shape& route = route_ ? *route_ : no_route;
    const std::string& name = route.definition.name;
    rule_context context{which, {}, {}};
    context.route["name"] = name;
    context.route["named"] = route.is_named;
    context.route["copy"] = route.is_copy;
    context.route["keeps_unmatched"] = route.keeps_unmatched;
    context.route["exclusive"] = route.options.exclusive.has_value();
    context.route["replicated"] = route.is_replicated();
    const auto& permanent_paths = route.replicas.permanent_paths;
    if (permanent_paths && route.options.enabled) context.route["permanent_paths"] = json_list(*permanent_paths);
    context.route["at_most_once"] = std::ranges::contains(route.options.require, "at_most_once", &requirement::what);
    context.route["at_least_once"] = route.definition.requires_at_least_once;
    context.route["exactly_once"] = route.definition.requires_exactly_once;
    context.route["max_deliveries"] = route.definition.max_deliveries;
    context.route["ordered"] = facts_.is_ordered || route.definition.order_by;
    context.route["input"] = json_list(facts_.input);
    context.route["output"] = json_list(facts_.output);
    context.route["steps"] = json_list(facts_.steps);
    context.route["reads_source"] = facts_.reads_source;
    context.route["repeatable"] = facts_.is_repeatable;
    context.place["type"] = component.type;
    context.place["reader"] = name + reader_suffix(place, nested_inputs_);
    context.place["within"] = json_list(place.within);
    context.place["siblings"] = json_list(place.siblings);
    context.place["steps"] = json_list(place.steps);
    context.place["variables"] = options_with_variables(component.config);
    const entry* const selector = component.config ? component.config->find("format") : nullptr;
    const auto plugin = selector ? types_.formats.find(selector->value->text) : types_.formats.end();
    context.place["plugin_format"] = plugin != types_.formats.end() && !plugin->second.is_missing;
    context.only_warns_of_replicas = route.replicas.only_warns;
    return context;
}

bool resolver::is_plugin_format(const std::string& name) const {
    const auto known = types_.formats.find(name);
    if (known != types_.formats.end()) return !known->second.is_missing;
    if (wanted_) wanted_->formats.insert(name);
    return false;
}

}  // namespace mqb::config
