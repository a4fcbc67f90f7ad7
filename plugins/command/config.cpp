#include "config.hpp"

#include <mqb/sdk/option_parse.hpp>

#include <algorithm>

namespace mqb::command {

namespace {

std::string json_text(const sdk::json_value& value) {
    if (value.is(sdk::json_kind::null)) return "null";
    if (value.is(sdk::json_kind::boolean)) return value.boolean ? "true" : "false";
    if (value.is(sdk::json_kind::number)) return value.text;
    std::string text;
    if (value.is(sdk::json_kind::text)) {
        sdk::append_json_text(text, value.text);
        return text;
    }
    for (const sdk::json_value& item : value.items) text += sdk::join(json_text(item), ',');
    for (const sdk::json_member& member : value.members) {
        sdk::append_json_text(text, member.name);
        text += sdk::join(':', json_text(member.value), ',');
    }
    if (!text.empty()) text.pop_back();
    return value.is(sdk::json_kind::array) ? sdk::join('[', text, ']') : sdk::join('{', text, '}');
}

// "null" if there is nothing at the pointer.
std::string json_text_at(const sdk::json_value& value, std::string_view pointer) {
    if (pointer.empty()) return json_text(value);
    const std::string_view first = pointer.substr(0, pointer.find('/', 1));
    const std::string_view rest = pointer.substr(first.size());
    for (const sdk::json_member& member : value.members)
        if (sdk::detail::pointer_to("", member.name) == first) return json_text_at(member.value, rest);
    for (std::size_t i = 0; i < value.items.size(); ++i)
        if (sdk::join('/', i) == first) return json_text_at(value.items[i], rest);
    return "null";
}

bool applies_to(role part, std::string_view guarantee) {
    if (guarantee == "at_least_once") return part != role::step;
    return part == (guarantee == "ordered" || guarantee == "idempotent" ? role::output : role::input);
}

}  // namespace

void config::check(std::uint32_t /*side*/) const {
    if (run.empty() || run.front().empty()) throw sdk::bad_config("run: name a program, as in [jq, -c, .]");
    const auto has_nul = [](const std::string& text) { return text.find('\0') != std::string::npos; };
    if (std::ranges::any_of(run, has_nul) || has_nul(directory)) throw sdk::bad_config("run and directory cannot contain a NUL byte");
    for (const auto& [variable, value] : env)
        if (variable.empty() || variable.find('=') != std::string::npos || has_nul(variable) || has_nul(value))
            throw sdk::bad_config("env: write each variable as `NAME: value`, without `=` in the name and without NUL bytes");
    const auto require_protocol = [this](bool is_set, std::string_view name) {
        if (is_set && !protocol) throw sdk::bad_config(name, ": has no effect on plain lines; remove it, or set `protocol: 1`");
    };
    require_protocol(child_options.has_value(), "options");
    require_protocol(!guarantees.empty(), "guarantees");
    require_protocol(!guarantees_if.empty(), "guarantees_if");
    require_protocol(connect_timeout_ms.has_value(), "connect_timeout");
    if (schedule() && protocol)
        throw sdk::bad_config(cron ? "cron" : "interval", ": applies only to plain lines; with `protocol`, the program keeps running");
    if (is_pure && protocol) throw sdk::bad_config("pure: has no effect with `protocol`; remove it");
    for (const guarantee_rule& rule : guarantees_if)
        for (const sdk::json_member& condition : rule.conditions.members)
            if (!condition.name.starts_with('/'))
                throw sdk::bad_config("guarantees_if: \"", condition.name, "\" is not a JSON pointer; start it with /");
}

std::set<std::string> config::guarantees_of(role part) const {
    const auto holds = [this](const sdk::json_member& condition) {
        const std::string actual = child_options ? json_text_at(*child_options, condition.name) : "null";
        return condition.value.text == "*" ? actual != "null" : actual == json_text(condition.value);
    };
    std::set<std::string> names(guarantees.begin(), guarantees.end());
    for (const guarantee_rule& rule : guarantees_if)
        if (std::ranges::all_of(rule.conditions.members, holds)) names.insert(rule.guarantees.begin(), rule.guarantees.end());
    std::erase_if(names, [part](const std::string& name) { return !applies_to(part, name); });
    return names;
}

std::string config::child_options_json() const { return child_options ? json_text(*child_options) : "{}"; }

}  // namespace mqb::command
