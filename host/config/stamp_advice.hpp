// What `check` knows about exactly-once delivery with the bundled components, beyond their promises.
#pragma once

#include "core/route.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace mqb::config {

// The options with which this type of endpoint gives or commits stamps, or empty.
[[nodiscard]] std::string_view stamp_requirements(std::string_view type, core::side which);

// Why the id that this middleware declares cannot identify a message, or empty.
[[nodiscard]] std::string_view id_defect(const core::middleware_definition& middleware);

// What an input's positions depend on outside its source, or empty.
[[nodiscard]] std::string_view position_limit(const core::endpoint_definition& input);

[[nodiscard]] bool reads_uncommitted(const core::endpoint_definition& input);

// Whether an output's URL differs from the input's.
[[nodiscard]] bool names_other_servers(const core::route_definition& route);

// Where one output keeps its stamps.
struct scope_use {
    std::string path;
    std::string url;
    std::string scope;
    bool is_explicit = false;
};

// One for each branch of the route's output.
[[nodiscard]] std::vector<scope_use> scopes_of(const core::route_definition& route);

}  // namespace mqb::config
