#include "host/config/step_keys.hpp"

#include "core/expressions/program.hpp"
#include "core/schema/component_traits.hpp"
#include "host/config/equivalents.hpp"
#include "host/config/text_place.hpp"

#include <algorithm>
#include <array>

namespace mqb::config {

namespace {

// A name is accepted in place of a path, so it cannot look like one.
bool check_step_name(const entry& name, const std::string& path, findings& to) {
    constexpr std::size_t max_length = 64;
    const std::string& text = name.value->text;
    const auto is_allowed = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || c == '-';
    };
    if (text.empty() || text.size() > max_length || !std::ranges::all_of(text, is_allowed))
        to.error(name.at, path, R"(must have 1 to 64 letters, digits, "_" or "-")");
    else if (text == "input" || text == "output" || text == "handler" || text == "dead_letters")
        to.error(name.at, path, '"' + text + "\" is a part of the route; choose another name");
    else
        return true;
    return false;
}

bool check_step_condition(const entry& when, const std::string& path, findings& to) {
    const node& source = *when.value;
    if (source.what != shape::scalar || source.text.empty()) {
        const std::string text = R"(must be an expression, such as "total > 100")";
        // No edit of the file's shape supplies a missing expression.
        if (source.what == shape::map || source.what == shape::list) {
            to.error(when.at, path, text, finding_code::wrong_shape);
        } else {
            to.error(when.at, path, text);
        }
        return false;
    }
    const auto condition = core::expressions::compile(source.text, core::expressions::purpose::filter);
    if (!condition) {
        const core::expressions::mistake& error = condition.error();
        const std::string excerpt = source.is_secret ? std::string{} : core::expressions::excerpt(source.text, error);
        to.error(position_in(source, error.offset, when.at), path, error.text, excerpt);
        return false;
    }
    for (const core::expressions::mistake& warning : condition->warnings()) to.warning(when.at, path, warning.text);
    return true;
}

bool check_step_policy(const entry& on_error, const std::string& path, findings& to) {
    const std::string& text = on_error.value->text;
    if (text == "drop" || text == "pass") return true;
    if (text != "fail") to.error(on_error.at, path, "must be fail, drop or pass");
    return false;
}

// Why a step takes neither `when` nor `on_error`, with the fix. Empty if there is no such reason.
std::string obstacle_to_step_keys(const core::component_traits& traits, bool holds_messages) {
    if (traits.retries || traits.takes_failures)
        return "handles the failures of the steps and the output behind it; to use it for some messages, put it in a branch of a switch";
    if (holds_messages)
        return "holds messages, which others would overtake; select its messages with a filter before it, or in a route of their own";
    return {};
}

}  // namespace

const entry* type_of_step(const node& item, const std::string& path, findings& to) {
    if (item.entries.size() == 1) return &item.entries.front();
    std::vector<const entry*> types;
    for (const entry& member : item.entries)
        if (!is_step_key(member.key)) types.push_back(&member);
    if (types.size() == 1) return types.front();
    static const std::array<std::string, 3> known{"name", "when", "on_error"};
    for (const entry* const candidate : types) {
        const std::string hint = key_hint(candidate->key, known);
        if (hint.empty()) continue;
        to.error(candidate->at, joined(path, candidate->key), "unknown key" + hint, finding_code::wrong_shape);
        return nullptr;
    }
    std::string text = "must be a map with one key, the type of the step";
    if (!item.entries.empty()) text += R"(; only "name", "when" and "on_error" can stand beside it, so indent its options under it)";
    to.error(item.at, path, std::move(text), finding_code::wrong_shape);
    return nullptr;
}

written_step_keys read_step_keys(const node& item, const std::string& path, findings& to) {
    written_step_keys keys;
    if (item.entries.size() == 1) return keys;
    for (const entry& member : item.entries) {
        const std::string key_path = joined(path, member.key);
        if (member.key == "name" && check_step_name(member, key_path, to)) keys.name = member.value;
        if (member.key == "when" && check_step_condition(member, key_path, to)) keys.when = member.value;
        if (member.key == "on_error" && check_step_policy(member, key_path, to)) keys.on_error = member.value;
    }
    return keys;
}

void plan_step_keys(const typed_config& step, core::middleware_definition& planned, std::map<std::string, std::string>& names,
                    findings& to) {
    planned.line = step.at.line;
    if (planned.line != 0) planned.file = to.name_of(step.at);
    if (step.keys.when) planned.when = step.keys.when->text;
    if (step.keys.on_error) planned.on_error = step.keys.passes_failures() ? core::step_error_policy::pass : core::step_error_policy::drop;
    if (!step.keys.name) return;
    planned.name = step.keys.name->text;
    const std::string& first = names.try_emplace(planned.name, planned.path).first->second;
    if (first != planned.path)
        to.error(step.keys.name->at, joined(step.place, "name"),
                 '"' + planned.name + "\" is also the name of " + first + "; choose another");
}

void refuse_step_keys(const typed_config& step, const core::middleware_definition& planned, const core::CustomMiddlewareFactory& types,
                      core::side which, core::promises inner, bool is_nested, findings& to) {
    if (!step.keys.when && !step.keys.on_error) return;
    const auto factory = types.find(step.type);
    const core::component_traits traits = core::step_traits(planned, types);
    inner.holds_messages = 0;
    inner.holds_batches = 0;
    const auto promised = factory->promise(planned.config, which, inner);
    const bool promises_to_hold = promised && (promised->holds_messages != 0 || promised->holds_batches != 0);
    const bool holds = promises_to_hold || traits.holds_messages || traits.holds_windows || factory->stands_next_to_source();
    std::string of_both = obstacle_to_step_keys(traits, holds);
    if (is_nested && which == core::consumer_side) of_both = "is on a nested input; move it to the input of the route";

    std::string of_bypass;
    if (!traits.id_option.empty()) of_bypass = "has to give every message its id; remove the key";

    const auto refuse = [&](const node_ptr& value, std::string_view key, std::initializer_list<std::string_view> reasons) {
        const auto* const reason = std::ranges::find_if(reasons, [](std::string_view text) { return !text.empty(); });
        if (value && reason != reasons.end())
            to.error(value->at, joined(step.place, key), "cannot be used, because \"" + step.type + "\" " + std::string{*reason});
    };
    refuse(step.keys.when, "when", {traits.refuses_when, of_both, of_bypass});
    if (!step.keys.passes_failures()) of_bypass.clear();
    refuse(step.keys.on_error, "on_error", {traits.refuses_on_error, of_both, of_bypass});
}

}  // namespace mqb::config
