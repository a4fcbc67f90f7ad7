// The path from which plugins derive client ids. Up to release 0.5.0, it also named the directories of steps.
#pragma once

#include "core/route.hpp"

#include <string>

namespace mqb::core {

// `path` as it would be if each `steps` list were written as the equivalent `middlewares` list, so that both forms share their state.
// Route steps that extend a `middlewares` list keep their path, because its indexes are taken.
[[nodiscard]] std::string state_path(const route_definition& route, std::string path);

}  // namespace mqb::core
