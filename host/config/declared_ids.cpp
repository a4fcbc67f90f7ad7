#include "host/config/declared_ids.hpp"

#include "host/config/option_text.hpp"
#include "host/config/stamp_rules.hpp"

#include <algorithm>
#include <array>

namespace mqb::config {

namespace {

auto id_declaration(const core::endpoint_definition& input) {
    return std::ranges::find(input.middlewares, "unique_id", &core::middleware_definition::type);
}

bool can_differ_between_records(std::string_view id_template) {
    constexpr auto tokens = std::to_array<std::string_view>({"${payload", "${message:", "split_index"});
    return std::ranges::any_of(tokens, [&](std::string_view token) { return id_template.find(token) != std::string_view::npos; });
}

}  // namespace

std::string shared_id_obstacle(const core::endpoint_definition& input, const known_types& types) {
    constexpr auto metadata_writers = std::to_array<std::string_view>({"connect", "id", "metadata", "unpack"});
    const auto declaration = id_declaration(input);
    if (declaration == input.middlewares.end()) return {};
    const std::string id = option_text(declaration->config, "id");
    if (id.empty() || can_differ_between_records(id)) return {};
    const std::string fault = declaration->path + ".unique_id would give the same id to all ";
    for (auto earlier = std::next(declaration); earlier != input.middlewares.end(); ++earlier) {
        if (std::ranges::count(metadata_writers, earlier->type) != 0) return {};
        if (earlier->type == "split") return fault + "parts of a message; run it before `split`";
    }
    const std::string index_key = stamp_rule(input, types.endpoints, "records");
    if (index_key.empty() || id.find(index_key) != std::string::npos) return {};
    return fault + "records of a request; append /${metadata:" + index_key + "} to the id";
}

void add_declared_id_limits(const core::route_definition& route, std::vector<std::string>& limits) {
    if (route.output.type != "switch" || id_declaration(route.input) == route.input.middlewares.end()) return;
    limits.push_back(route.output.path +
                     ".switch: a known id with another payload is written if it goes to another topic, database or scope");
}

}  // namespace mqb::config
