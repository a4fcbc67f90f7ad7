// The exit codes of the program and of its child processes.
#pragma once

namespace mqb::host {

enum exit_code : int { exit_done = 0, exit_failed = 1, exit_bad_input = 2, exit_dead_lettered = 3 };

}  // namespace mqb::host
