// Waits, for a limited time, until a task thread has finished its tasks.
#pragma once

#include "host/state/task_thread.hpp"

#include <future>

namespace mqb::host {

[[nodiscard]] inline bool wait_for_idle(state::task_thread& thread) {
    const auto reached = std::make_shared<std::promise<void>>();
    const std::future<void> idle = reached->get_future();
    thread.post([reached] { reached->set_value(); });
    return idle.wait_for(std::chrono::seconds{2}) == std::future_status::ready;
}

}  // namespace mqb::host
