#include "host/config/type_warnings.hpp"

#include "core/middlewares/config_fields.hpp"
#include "core/middlewares/types/type_forecast.hpp"
#include "core/middlewares/types/types_step.hpp"

#include <algorithm>

namespace mqb::config {

namespace {

// Whether the endpoint, one of its steps or a nested endpoint has this value for the option.
bool has_setting(const core::endpoint_definition& endpoint, std::string_view option, bool value) {
    const auto is_set_in = [&](const auto& component) {
        const auto options = core::config_fields::read(component.config);
        return options && options->truth(option, !value) == value;
    };
    const auto is_set_inside = [&](const core::nested_definition& part) { return has_setting(part.endpoint, option, value); };
    return is_set_in(endpoint) || std::ranges::any_of(endpoint.middlewares, is_set_in) ||
           std::ranges::any_of(endpoint.nested, is_set_inside);
}

bool gives_types(const core::route_definition& route, const route_facts& facts) {
    if (!facts.input.contains("gives_types")) return false;
    const bool is_on = has_setting(route.input, "source_types", true) || has_setting(route.output, "source_types", true);
    return is_on || !has_setting(route.input, "source_types", false);
}

std::string list_of_names(const std::vector<std::string>& fields) {
    constexpr std::size_t max_named_fields = 8;
    std::string names;
    for (std::size_t i = 0; i < std::min(fields.size(), max_named_fields); ++i) names.append(i == 0 ? "" : ", ").append(fields[i]);
    if (fields.size() > max_named_fields) names += " and others";
    return names;
}

}  // namespace

void warn_of_types(const route_shape& route, const core::route_definition& planned, const planned_ends& ends, const known_types& types,
                   findings& to) {
    const route_facts& facts = ends.facts;
    const bool declares = facts.steps.contains("types") && core::is_types_step("types", types.middlewares);
    const bool uses_types = facts.output.contains("typed") || facts.output.contains("applies_declared_types");
    if (declares && !uses_types && !has_setting(planned.output, "plain_headers", false))
        to.warning(route.output.what.at, route.output.path,
                   "does not use types, so the step `types` has no effect on what it writes; to convert values, use `transform`");

    const bool has_end = planned.drain || route.is_copy || ends.input_chain.front().has.has(core::promises::finite);
    const bool reports_inference = !has_end && facts.output.contains("infers_types");
    if (!reports_inference && !declares) return;
    const core::type_forecast forecast = core::forecast_types(planned, gives_types(planned, facts), types.middlewares);
    if (declares && !forecast.doubtful_fields.empty())
        to.warning(route.output.what.at, route.output.path,
                   "gets the declared types of " + list_of_names(forecast.doubtful_fields) +
                       " even if `merge` replaces them with undeclared fields; put the step `types` after the `transform`");

    const std::string subject = forecast.lacks_all ? "all fields" : list_of_names(forecast.untyped_fields);
    if (!reports_inference || subject.empty()) return;
    to.warning(route.output.what.at, route.output.path,
               "infers the types of " + subject +
                   " from the first messages, so a later value may not fit, such as 19.99 after 20; declare them with the step `types`");
}

}  // namespace mqb::config
