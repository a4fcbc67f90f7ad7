#include "host/tools/verify/repeatable_steps.hpp"

#include "core/expressions/program.hpp"
#include "core/released_texts.hpp"
#include "core/schema/component_traits.hpp"
#include "core/templates/text_template.hpp"
#include "core/text/lenient_json.hpp"
#include "host/tools/verify/mirror_plan.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace mqb::host {

namespace {

// Such metadata differs between a change and the same row in a snapshot. An expression that also reads the row may ask for the operation,
// because a delete has only the key.
bool depends_on_change(std::string_view text) {
    const auto is_mentioned = [text](std::string_view word) { return text.find(word) != std::string_view::npos; };
    if (!is_mentioned("meta")) return false;
    if (core::released::mentions_change_position(text)) return true;
    if (!is_mentioned(".operation")) return false;
    const auto expression = core::expressions::compile(text, core::expressions::purpose::transform);
    return !expression || !expression->needs_payload();
}

bool generates_values(std::string_view text) {
    const auto as_template = core::templates::compile(text);
    if (as_template && as_template->generates()) return true;
    const auto as_expression = core::expressions::compile(text, core::expressions::purpose::transform);
    return as_expression && as_expression->generates();
}

bool any_option_text(const boost::json::value& option, bool (*matches)(std::string_view)) {
    if (option.is_string()) return matches(option.get_string());
    if (option.is_array()) return std::ranges::any_of(option.get_array(), [&](const auto& item) { return any_option_text(item, matches); });
    if (!option.is_object()) return false;
    return std::ranges::any_of(option.get_object(), [&](const auto& entry) { return any_option_text(entry.value(), matches); });
}

// Empty if the step can be applied.
std::string comparison_obstacle(const core::middleware_definition& step, const core::CustomMiddlewareFactory& types) {
    const core::component_traits traits = core::step_traits(step, types);
    if (traits.in_comparison != "apply") {
        if (traits.counts || traits.holds_windows || !traits.lease_option.empty()) return "its result depends on earlier messages";
        if (!step.nested.empty()) return "it uses another endpoint or a store";
        return "it is not known to give the same result again, without side effects";
    }
    const boost::json::value options = boost::json::array{core::lenient::parse(step.config), boost::json::string{step.when}};
    if (any_option_text(options, generates_values)) return "it uses the clock, a counter or a random value";
    if (any_option_text(options, depends_on_change)) return "it depends on the kind or the position of a change";
    return {};
}

}  // namespace

void keep_repeatable_steps(std::vector<core::middleware_definition>& steps, const core::CustomMiddlewareFactory& types) {
    std::erase_if(steps, [&](const core::middleware_definition& step) { return core::step_traits(step, types).in_comparison == "omit"; });
    for (const core::middleware_definition& step : steps) {
        const std::string obstacle = comparison_obstacle(step, types);
        if (!obstacle.empty()) throw verify_error{fmt::format("{} ({}) prevents a comparison: {}", step.path, step.type, obstacle)};
    }
}

}  // namespace mqb::host
