// The route under whose name a mirror output keeps the records of its tables.
#pragma once

#include <mqb/sdk/context.hpp>
#include <mqb/sdk/json.hpp>

namespace mqb::mirror {

// The comparison of a pair of routes runs under the capture's name, and names the load route in its option.
inline std::string record_owner(const sdk::context& context, const std::optional<sdk::json_value>& comparison) {
    const sdk::json_value* const route = comparison ? comparison->find("route") : nullptr;
    return route != nullptr ? route->text : std::string(context.route());
}

}  // namespace mqb::mirror
