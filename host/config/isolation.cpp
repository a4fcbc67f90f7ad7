#include "host/config/isolation.hpp"

#include "core/schema/component_traits.hpp"

#include <mqb/base/url.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <optional>

namespace mqb::config {

namespace {

std::optional<std::string> string_option(const std::string& config, const std::string& name) {
    boost::system::error_code ignored;
    const boost::json::value options = boost::json::parse(config, ignored);
    const boost::json::value* const option = options.is_object() ? options.get_object().if_contains(name) : nullptr;
    if (option == nullptr || !option->is_string()) return std::nullopt;
    return std::string{option->get_string()};
}

// Not empty if a step shares state with other routes of its process.
std::string shared_state_obstacle(const core::endpoint_definition& endpoint, const known_types& types) {
    for (const core::nested_definition& nested : endpoint.nested)
        if (std::string obstacle = shared_state_obstacle(nested.endpoint, types); !obstacle.empty()) return obstacle;
    for (const core::middleware_definition& step : endpoint.middlewares) {
        const std::string option = core::step_traits(step, types.middlewares).process_scope_option;
        if (!option.empty() && string_option(step.config, option))
            return ("a " + step.type + " with ").append(option).append(" cannot be shared with another process; remove ").append(option);
        for (const core::nested_definition& nested : step.nested)
            if (std::string obstacle = shared_state_obstacle(nested.endpoint, types); !obstacle.empty()) return obstacle;
    }
    return {};
}

}  // namespace

void add_channels(const core::endpoint_definition& endpoint, const known_types& types, channel_use& to) {
    for (const core::nested_definition& nested : endpoint.nested) add_channels(nested.endpoint, types, to);
    for (const core::middleware_definition& middleware : endpoint.middlewares)
        for (const core::nested_definition& nested : middleware.nested) add_channels(nested.endpoint, types, to);
    const core::component_traits traits = core::endpoint_traits(endpoint, types.endpoints);
    std::optional<std::string> topic = traits.channel_option.empty() ? std::nullopt : string_option(endpoint.config, traits.channel_option);
    if (!topic) return;
    const std::string scheme = traits.channel_scheme + "://";
    if (topic->starts_with(scheme)) topic->erase(0, scheme.size());
    if (base::has_scheme(*topic)) return;
    const std::string name = endpoint.type + ' ' + traits.channel_option + ' ' + *topic;
    to.all.insert(name);
    if (traits.broadcasts) to.broadcast.insert(name);
}

std::string isolation_obstacle(const core::route_definition& route, const known_types& types) {
    channel_use channels;
    for (const auto* end : {&route.input, &route.output, route.dead_letters.endpoint ? &*route.dead_letters.endpoint : nullptr}) {
        if (end == nullptr) continue;
        if (std::string obstacle = shared_state_obstacle(*end, types); !obstacle.empty()) return obstacle;
        add_channels(*end, types, channels);
    }
    if (channels.all.empty()) return {};
    return "the " + *channels.all.begin() +
           " exists only inside one process; connect the routes with a memory endpoint on an ipc:// address";
}

}  // namespace mqb::config
