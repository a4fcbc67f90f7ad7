#include "host/config/forwarding.hpp"

#include "core/schema/component_description.hpp"
#include "host/config/endpoint_planner.hpp"
#include "host/config/surface/option_tree.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

namespace mqb::config {

namespace {

std::string forwarder_suffix(const typed_config& output, findings& found) {
    const entry* const name = output.config->find("name");
    if (name == nullptr || name->value->what == shape::null) return "buffer";
    const std::string& text = name->value->text;
    const auto is_allowed = [](char character) { return base::is_alphanumeric(character) || character == '_' || character == '-'; };
    if (text.empty() || !std::ranges::all_of(text, is_allowed))
        found.error(name->at, joined(output.path, "name"), "must consist of letters, digits, _ and -");
    return text;
}

// A copy of the feeder without what concerns only its source.
route_shape inherited_by_forwarder(const route_shape& feeder, const planned_ends& ends) {
    route_shape route = feeder;
    route.options.steps.clear();
    route.options.handler.reset();
    route.options.exclusive.reset();  // each host must empty its own disk
    if (route.options.reject) route.definition.on_error = core::error_policy::dead_letter;
    route.options.reject.reset();
    route.definition.startup_timeout.reset();
    if (!ends.input_chain.empty() && ends.input_chain.back().has.has(core::promises::finite)) route.definition.drain = true;
    for (const char* fact : {"capture", "keyed", "sends_markers"})
        if (ends.facts.input.contains(fact)) route.input_facts.insert(fact);
    return route;
}

}  // namespace

std::optional<forwarded_output> take_forwarding(typed_config& output, std::string_view schema_text, findings& found) {
    const entry* const target = output.config ? output.config->find("to") : nullptr;
    if (target == nullptr) return std::nullopt;
    const auto& shared = core::description_of(schema_text).traits.forwards;
    if (!shared) return std::nullopt;

    forwarded_output forwarded{output, *target, forwarder_suffix(output, found)};
    auto reader = std::make_shared<node>(*output.config);
    std::erase_if(reader->entries, [&](const entry& option) { return std::ranges::find(*shared, option.key) == shared->end(); });
    reader->entries.push_back({"follows_writer", output.at, node_of_json(boost::json::value(true), output.at)});
    forwarded.reader.config = std::move(reader);

    auto writer = std::make_shared<node>(*output.config);
    std::erase_if(writer->entries, [](const entry& option) { return option.key == "to" || option.key == "name"; });
    output.config = std::move(writer);
    return forwarded;
}

std::vector<route_shape> forwarders_of(const route_shape& feeder, const planned_ends& ends, findings& found) {
    std::vector<route_shape> routes;
    for (const forwarded_output& output : ends.forwarded) {
        if (!feeder.feeder.empty()) {
            found.error(output.reader.at, output.reader.path, "is behind another buffer; keep only one of them");
            continue;
        }
        route_shape& route = routes.emplace_back(inherited_by_forwarder(feeder, ends));
        route.feeder = feeder.definition.name;
        route.definition.name += '_' + output.suffix;
        route.at = output.reader.at;
        route.path = feeder.path.empty() ? route.definition.name : feeder.path + '_' + output.suffix;
        route.input = endpoint_shape{};
        route.input.path = joined(route.path, "input");
        route.input.what = output.reader;
        route.output = read_endpoint(*output.target.value, output.target.at, joined(route.path, "output"), found);
        route.output.has_to_be_said = true;
        for (const nested_value& endpoint : feeder.options.endpoints) {
            if (endpoint.where != "/dead_letters/endpoint") continue;
            route.dead_letters = read_endpoint(*endpoint.value, endpoint.at, joined(route.path, "dead_letters.endpoint"), found);
        }
    }
    return routes;
}

}  // namespace mqb::config
