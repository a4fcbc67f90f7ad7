// Adopts the directories of steps from release 0.5.0 and earlier, which named them after a step's position in its list.
#pragma once

#include "core/route.hpp"

namespace mqb::state {

// Like `directories`, but first renames the former directories of the steps of `route`. `log` outlives the result.
[[nodiscard]] core::instance_directories adopting_step_directories(core::instance_directories directories,
                                                                   const core::route_definition& route, core::logger& log);

// The name of the folder of the step with this identity. Those of its workers and of the endpoints inside it continue with '%' or '.'.
[[nodiscard]] std::string step_folder_name(std::string_view identity);

}  // namespace mqb::state
