#include "host/config/route_text.hpp"

#include "core/text/lenient_json.hpp"
#include "host/config/surface/option_tree.hpp"

#include <ranges>

namespace mqb::config {

namespace {

template <class Definition, class Factories>
text_fields text_from(const Definition& planned, const Factories& factories, core::side which) {
    const auto factory = factories.find(planned.type);
    if (!factory) return {};
    const auto options = read_schema(factory->schema());
    if (!options) return {};
    return text_fields{typed_config{planned.type, {}, node_of_json(core::lenient::parse(planned.config), {}), {}, {}, *options, which}};
}

text_fields text_from_steps(const core::endpoint_definition& endpoint, const known_types& types, core::side which) {
    for (const core::middleware_definition& step : endpoint.middlewares | std::views::reverse)
        if (text_fields text = text_from(step, types.middlewares, which); text.is_behind_text()) return text;
    return {};
}

text_fields text_from_input(const core::endpoint_definition& input, const known_types& types) {
    for (const core::nested_definition& child : input.nested) {
        if (child.store) continue;
        if (text_fields text = text_from_input(child.endpoint, types); text.is_behind_text()) return text;
    }
    if (text_fields text = text_from(input, types.endpoints, core::consumer_side); text.is_behind_text()) return text;
    return text_from_steps(input, types, core::consumer_side);
}

}  // namespace

text_fields text_source_of(const core::route_definition& route, const known_types& types) {
    if (text_fields text = text_from_input(route.input, types); text.is_behind_text()) return text;
    return text_from_steps(route.output, types, core::publisher_side);
}

}  // namespace mqb::config
