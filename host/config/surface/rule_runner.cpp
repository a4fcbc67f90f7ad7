#include "host/config/surface/rule_runner.hpp"

#include "host/config/surface/name_adapter.hpp"
#include "host/config/surface/option_tree.hpp"

#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::config {

namespace {

using rule_action = surface_rule::action;

bool fills_option(const surface_rule& rule) { return rule.what == rule_action::set_default || rule.what == rule_action::ask; }

std::string member_text(const boost::json::object& object, std::string_view key) {
    const boost::json::value* const member = object.if_contains(key);
    if (!member || member->is_null()) return {};
    return member->is_string() ? std::string{member->get_string()} : boost::json::serialize(*member);
}

}  // namespace

rule_runner::rule_runner(const typed_config& component, const schema& against, rule_context context)
    : component_(component), against_(against), surface_(*against.appearance), context_(std::move(context)) {
    options_.at = component.at;
    if (!component.config) return;
    if (component.config->what == shape::scalar && !surface_.shorthand.empty())
        put_entry(options_, surface_.shorthand, {{}, component.at, component.config});
    else
        options_ = *component.config;
}

std::vector<std::string> rule_runner::facts() {
    std::vector<std::string> names;
    for (const surface_rule& rule : surface_.rules)
        if (rule.what == rule_action::fact && is_in_scope(rule) && holds(rule)) names.push_back(rule.text);
    return names;
}

void rule_runner::apply(findings& found, std::vector<reader_position>& positions) {
    for (const surface_rule& rule : surface_.rules) {
        if (rule.what == rule_action::fact || !is_in_scope(rule)) continue;
        if ((fills_option(rule) && !is_open(rule)) || !holds(rule)) continue;
        if (rule.what == rule_action::set_default)
            apply_default(rule, found);
        else if (rule.what == rule_action::position)
            add_position(rule, positions);
        else if (rule.is_about_replicas && context_.only_warns_of_replicas)
            report(rule, severity::warning, rule.text, found);
        else
            report(rule, rule.what == rule_action::warning ? severity::warning : severity::error, rule.text, found);
    }
}

node_ptr rule_runner::options() const {
    if (!has_defaults_ && (!component_.config || component_.config->what != shape::map)) return component_.config;
    auto result = std::make_shared<node>(options_);
    for (const common_name& name : surface_.names)
        if (name.option.empty() && ((name.sides & context_.side) != 0 || !against_.find(name.name))) erase_entry(*result, name.name);
    for (const surface_rule& rule : surface_.rules) {
        const entry* const given = fills_option(rule) ? find_entry(*result, rule.option) : nullptr;
        if (given && given->value->what == shape::null) erase_entry(*result, rule.option);
    }
    return result;
}

bool rule_runner::is_in_scope(const surface_rule& rule) const {
    if (rule.is_about_replicas && context_.only_warns_of_replicas && rule.what == rule_action::set_default) return false;
    return (rule.sides & context_.side) != 0;
}

bool rule_runner::is_open(const surface_rule& rule) const {
    const entry* const given = find_entry(options_, rule.option);
    return !given || (given->value->what == shape::null && (given->value->is_omitted || rule.replaces_null));
}

bool rule_runner::holds(const surface_rule& rule) { return !rule.condition || evaluate(*rule.condition) == true; }

boost::json::value rule_runner::evaluate(const core::expressions::program& expression) {
    if (json_.empty()) {
        boost::json::value root = json_of_node(options_, &against_);
        if (!root.is_object()) root.emplace_object();
        root.get_object()["route"] = context_.route;
        root.get_object()["place"] = context_.place;
        json_ = boost::json::serialize(root);
    }
    core::result<boost::json::value> result = evaluate_on(expression, json_);
    if (result) return std::move(*result);
    if (fault_.empty()) fault_ = result.error().text;
    return nullptr;
}

boost::json::value rule_runner::default_of(const surface_rule& rule) { return rule.expression ? evaluate(*rule.expression) : rule.value; }

std::string rule_runner::shown_name(const std::string& option) const {
    const property* const own = against_.find(option);
    const std::optional<common_option> spelling = own ? common_spelling(against_, *own, node{}, context_.side) : std::nullopt;
    return spelling ? spelling->key : option;
}

void rule_runner::set(const std::string& option, node_ptr value) {
    put_entry(options_, option, {{}, component_.at, std::move(value)});
    has_defaults_ = true;
    json_.clear();
}

void rule_runner::apply_default(const surface_rule& rule, findings& found) {
    const boost::json::value value = default_of(rule);
    if (value.is_null()) return;
    if (rule.needs_route_name && context_.route.at("named") == false)
        report(rule, severity::error, R"(is missing; set it, because only a route under "routes" has a default for it)", found);
    set(rule.option, node_of_json(value, component_.at));
}

void rule_runner::report(const surface_rule& rule, severity level, std::string text, findings& found) {
    const entry* const given = find_entry(options_, rule.option);
    const position at = given ? given->at : component_.at;
    std::string name = shown_name(rule.option);
    if (given && !given->written_key.empty()) name = given->written_key;
    const std::string path = name.empty() ? component_.path : joined(component_.path, name);
    if (level == severity::warning) return warnings_.push_back({level, {}, at, path, std::move(text)});
    found.error(at, path, std::move(text));
}

void rule_runner::add_position(const surface_rule& rule, std::vector<reader_position>& positions) {
    const boost::json::value value = default_of(rule);
    if (!value.is_object()) return;
    const entry* const given = component_.config ? find_entry(*component_.config, rule.option) : nullptr;
    const common_name* const group = surface_.find("group", context_.side);
    const property* const aliased = against_.find("group");
    const bool is_group = (group && group->option == rule.option) || (aliased && aliased->name == rule.option);
    const bool has_cursor = rule.option.ends_with("cursor_id") || rule.option == "slot_name";  // of a released plugin
    const boost::json::value* const one_reader = value.get_object().if_contains("one_reader");
    positions.push_back({.source = member_text(value.get_object(), "source"),
                         .name = member_text(value.get_object(), "name"),
                         .selection = member_text(value.get_object(), "selection"),
                         .option = is_group ? "group" : shown_name(rule.option),
                         .is_default = !given || given->value->what == shape::null,
                         .type = component_.type,
                         .at = given ? given->at : component_.at,
                         .path = component_.path,
                         .has_one_reader = one_reader ? *one_reader == true : has_cursor});
}

}  // namespace mqb::config
