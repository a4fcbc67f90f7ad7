#include "host/config/declared_ids.hpp"

#include "core/schema/component_traits.hpp"
#include "host/config/option_text.hpp"
#include "host/config/stamp_rules.hpp"

#include <algorithm>
#include <array>

namespace mqb::config {

namespace {

auto id_declaration(const core::endpoint_definition& input, const known_types& types) {
    return std::ranges::find_if(input.middlewares, [&](const core::middleware_definition& step) {
        return !core::step_traits(step, types.middlewares).id_option.empty();
    });
}

bool can_differ_between_records(std::string_view id_template) {
    constexpr auto tokens = std::to_array<std::string_view>({"${payload", "${message:", "split_index"});
    return std::ranges::any_of(tokens, [&](std::string_view token) { return id_template.find(token) != std::string_view::npos; });
}

}  // namespace

std::string shared_id_obstacle(const core::endpoint_definition& input, const known_types& types) {
    const auto declaration = id_declaration(input, types);
    if (declaration == input.middlewares.end()) return {};
    const std::string id = option_text(declaration->config, core::step_traits(*declaration, types.middlewares).id_option);
    if (id.empty() || can_differ_between_records(id)) return {};
    const std::string fault = declaration->path + '.' + declaration->type + " would give the same id to all ";
    for (auto earlier = std::next(declaration); earlier != input.middlewares.end(); ++earlier) {
        const core::component_traits traits = core::step_traits(*earlier, types.middlewares);
        if (traits.writes_metadata) return {};
        if (traits.splits) return fault + "parts of a message; run it before `" + earlier->type + '`';
    }
    const std::string index_key = stamp_rule(input, types.endpoints, "records");
    if (index_key.empty() || id.find(index_key) != std::string::npos) return {};
    return fault + "records of a request; append /${metadata:" + index_key + "} to the id";
}

void add_declared_id_limits(const core::route_definition& route, const known_types& types, std::vector<std::string>& limits) {
    if (route.output.type != "switch" || id_declaration(route.input, types) == route.input.middlewares.end()) return;
    limits.push_back(route.output.path +
                     ".switch: a known id with another payload is written if it goes to another topic, database or scope");
}

}  // namespace mqb::config
