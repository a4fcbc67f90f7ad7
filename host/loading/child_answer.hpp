// Collects what a short-lived child process writes, and how it ends.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <string>

namespace mqb::loading {

struct child_answer {
    std::string text;  // at most about 1 MiB
    bool is_in_time = false;
    int status = 0;  // of waitpid
};

// Reads and closes the descriptor `from`. A child that has not ended within the limit is killed.
[[nodiscard]] child_answer await_child(pid_t child, int from, std::chrono::milliseconds limit);

}  // namespace mqb::loading
