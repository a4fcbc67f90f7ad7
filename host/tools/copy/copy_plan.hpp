// copy_plan: the route that two URIs stand for, checked like that of a route file.
#pragma once

#include "host/server/plans/loaded_routes.hpp"
#include "host/tools/copy/copy.hpp"

namespace mqb::host {

struct planned_copy : loaded_routes {
    bool converts_files = false;  // the source is a file name that is read to its end
};

// One route named "copy", or none where an error was told.
[[nodiscard]] planned_copy plan_copy(const copy_options& options);
// The route writes to standard output.
[[nodiscard]] bool is_to_standard_output(const core::endpoint_definition& target);

}  // namespace mqb::host
