// Where the outputs of an exactly-once route keep their stamps.
#pragma once

#include "core/route.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace mqb::config {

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
