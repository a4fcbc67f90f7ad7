// The exit codes of the program and of its child processes.
#pragma once

namespace mqb::host {

enum exit_code : int { exit_done = 0, exit_failed = 1, exit_bad_input = 2, exit_incomplete = 3 };

// The flags --strict and --no-strict, which say when a command exits with `exit_incomplete`.
enum class strictness { by_default, strict, lenient };

}  // namespace mqb::host
