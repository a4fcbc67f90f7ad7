#include "core/middlewares/types/type_forecast.hpp"

#include "core/middlewares/config_fields.hpp"
#include "core/middlewares/transform/transform.hpp"
#include "core/middlewares/types/declaration.hpp"
#include "core/middlewares/types/path_shapes.hpp"
#include "core/middlewares/types/types_step.hpp"
#include "core/schema/component_traits.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

shapes::shape behind_enrichment(std::string_view config, shapes::shape payload) {
    const auto options = config_fields::read(config);
    if (!options) return payload;
    std::vector<config_fields> targets = options->maps("entries");
    targets.push_back(*options);
    for (const config_fields& target : targets)
        if (target.has("into")) payload = shapes::enriched(std::move(payload), target.text("into", {}));
    return payload;
}

void list_untyped(const shapes::shape& value, const std::string& path, std::vector<std::string>& fields) {
    if (value.is(types::type_kind::unknown)) fields.push_back(path);
    if (value.is(types::type_kind::list)) list_untyped(value.children.back(), path + "[*]", fields);
    if (!value.is(types::type_kind::object)) return;
    const std::string prefix = path.empty() ? path : path + '.';
    for (const shapes::shape& member : value.children) list_untyped(member, prefix + member.name, fields);
}

shapes::shape with_undeclared_members(shapes::shape value) {
    if (value.rest == shapes::others::unlikely) value.rest = shapes::others::possible;
    for (shapes::shape& child : value.children) child = with_undeclared_members(std::move(child));
    return value;
}

// Follows a payload through steps. Without types so far, it stays unknown until a declaration.
struct payload_forecast {
    const CustomMiddlewareFactory& steps;
    bool may_have_types;
    shapes::shape payload = may_have_types ? shapes::empty_object(shapes::others::typed) : shapes::shape{};
    std::vector<std::string> doubtful_fields = {};

    // Each message carries its own types, so a field lacks one if it does on either way. Conditional declarations may cover all messages.
    void pass(const middleware_definition& step, side which) {
        const bool can_be_bypassed = !step.when.empty() || step.on_error == step_error_policy::pass;
        const shapes::shape before = payload;
        apply(step, which);
        if (!can_be_bypassed || is_types_step(step.type, steps)) return;
        if (!before.is(types::type_kind::object) || !payload.is(types::type_kind::object)) return;
        for (const shapes::shape& member : before.children)
            if (member.is(types::type_kind::unknown) || !payload.find(member.name)) payload.put(member.name, member);
    }

    void apply(const middleware_definition& step, side which) {
        const component_traits traits = step_traits(step, steps);
        if (is_types_step(step.type, steps)) return declare(step.config);
        const bool encodes = which == publisher_side && !traits.sides_differ.empty();
        if (!may_have_types || traits.keeps_payload || traits.filters || encodes) return;
        if (traits.holds_windows)
            payload = {};
        else if (!traits.transforms && !traits.enriches)
            payload = shapes::empty_object(shapes::others::typed);
        else if (!payload.is(types::type_kind::unknown))
            payload = traits.transforms ? behind_transform(step.config) : behind_enrichment(step.config, payload);
    }

    // A message does not say whether its types are a partial declaration, so only the route can show that.
    shapes::shape behind_transform(std::string_view config) {
        shapes::shape result = transformed_shape(config, payload);
        if (config.find("merge(") == std::string_view::npos && config.find("mergeDeep(") == std::string_view::npos) return result;
        std::vector<std::string> untyped;
        list_untyped(result, {}, untyped);
        std::vector<std::string> untyped_if_partial;
        list_untyped(transformed_shape(config, with_undeclared_members(payload)), {}, untyped_if_partial);
        for (const std::string& path : untyped_if_partial)
            if (std::ranges::count(untyped, path) == 0) doubtful_fields.push_back(path);
        return result;
    }

    // Steps inside the branches count as if every message passed them, but only with their declarations.
    void pass_branches(const endpoint_definition& output) {
        for (const nested_definition& branch : output.nested) {
            for (const middleware_definition& step : branch.endpoint.middlewares)
                if (is_types_step(step.type, steps)) declare(step.config);
            pass_branches(branch.endpoint);
        }
    }

    void declare(std::string_view config) try {
        std::vector<failure> reported_elsewhere;
        may_have_types = true;
        payload = shapes::with_declaration(payload, shapes::read_declaration(config, reported_elsewhere));
    } catch (const types::type_error&) {
        // The step rejects each message with this error.
    }
};

}  // namespace

type_forecast forecast_types(const route_definition& route, bool is_source_typed, const CustomMiddlewareFactory& steps) {
    payload_forecast forecast{steps, is_source_typed};
    for (const side which : {consumer_side, publisher_side}) {
        const auto& list = which == consumer_side ? route.input.middlewares : route.output.middlewares;
        for (auto step = list.rbegin(); step != list.rend(); ++step) forecast.pass(*step, which);
    }
    forecast.pass_branches(route.output);
    type_forecast result;
    result.doubtful_fields = std::move(forecast.doubtful_fields);
    result.lacks_all = forecast.payload.is(types::type_kind::unknown);
    if (!result.lacks_all) list_untyped(forecast.payload, {}, result.untyped_fields);
    return result;
}

}  // namespace mqb::core
