// What a component does, as it declares in the keyword x-mqb-traits of its schema (docs/extend/plugin-abi.md#traits).
#pragma once

#include "core/route.hpp"

#include <boost/json/value.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::core {

// The traits for one configuration. Each member is named after its key.
struct component_traits {
    // Of a step.
    std::string sides_differ;  // how; empty if it does the same on an input and on an output
    std::string warning;
    std::optional<std::string> enriches;  // the option that contains `into`; empty if that is at the top level
    std::string replay_options;           // a JSON object, or empty
    std::string id_option;
    std::string lease_option;
    std::string process_scope_option;
    std::string refuses_when, refuses_on_error;  // why; empty if it takes the key
    std::string in_comparison;                   // "apply", "omit" or empty
    bool keeps_payload = false;
    bool filters = false;
    bool transforms = false;
    bool writes_metadata = false;
    bool splits = false;
    bool retries = false;
    bool takes_failures = false;
    bool counts = false;
    bool single_writer = false;
    bool single_instance = false;
    bool holds_windows = false;
    bool holds_messages = false;
    bool takes_span_attributes = false;
    bool connects = false;
    bool fails_temporarily = false;

    // Of a step or a store.
    bool in_memory = false;

    // Of an endpoint.
    bool broadcasts = false;
    bool uses_state_directory = false;
    std::string channel_option;
    std::string channel_scheme;
    std::string pair_option;
    std::optional<std::vector<std::string>> forwards;
};

// Evaluates the conditions in the value of the keyword for these options.
[[nodiscard]] component_traits read_traits(const boost::json::value& written, std::string_view config);

// A type that is not in the registry, or whose schema lacks the keyword, has no traits.
// Without a configuration, conditions see no options.
[[nodiscard]] component_traits step_traits(std::string_view type, const CustomMiddlewareFactory& types);
[[nodiscard]] component_traits step_traits(const middleware_definition& step, const CustomMiddlewareFactory& types);
[[nodiscard]] component_traits endpoint_traits(const endpoint_definition& endpoint, const CustomEndpointFactory& types);
[[nodiscard]] component_traits store_traits(const endpoint_definition& store, const store_factory& factory);

}  // namespace mqb::core
