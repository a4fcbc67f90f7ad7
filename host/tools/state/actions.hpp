// The subcommands of `mqbridge state`. They throw std::runtime_error, or checkpoint_error to choose the exit code.
#pragma once

#include "host/tools/state/workspace.hpp"

namespace mqb::host::state_tools {

// Returns the exit code.
[[nodiscard]] int list_state(workspace& site);
void back_up_state(workspace& site);
void restore_state(workspace& site);
void move_state(workspace& site);

}  // namespace mqb::host::state_tools
