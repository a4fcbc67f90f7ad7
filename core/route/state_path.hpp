// The path that identifies an instance between runs: it names the instance's directory, and plugins derive client ids from it.
#pragma once

#include "core/route.hpp"

#include <string>

namespace mqb::core {

// `path` as it would be if each `steps` list were written as the equivalent `middlewares` list, so that both forms share their state.
// Route steps that extend a `middlewares` list keep their path, because its indexes are taken.
[[nodiscard]] std::string state_path(const route_definition& route, std::string path);

}  // namespace mqb::core
