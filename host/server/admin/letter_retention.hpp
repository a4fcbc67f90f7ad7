// Deletes the dead letters that are older than their route's dead_letters.max_age, and counts them.
#pragma once

#include "host/server/state/wait_for_idle.hpp"
#include "host/server/supervisor/supervisor.hpp"

#include <map>

namespace mqb::host {

// Threads: the supervisor's. One sweep runs at a time, on a thread of its own. Hosts that share a state server all sweep, and each
// counts only what it has deleted.
class letter_retention {
public:
    letter_retention(supervisor& routes, state::letter_location location, core::logger& log);

    [[nodiscard]] std::uint64_t expired(const std::string& route) const;
    // False if the destructor would block.
    [[nodiscard]] bool finish_io() { return !thread_ || wait_for_idle(*thread_); }

private:
    struct progress {
        std::chrono::steady_clock::time_point last_sweep;
        bool is_complete = false;
        std::uint64_t expired = 0;
    };

    void sweep_next();
    // The one that has waited longest, or null.
    [[nodiscard]] const deployed_route* due_route();
    [[nodiscard]] std::uint64_t sweep(const std::string& route, std::chrono::milliseconds max_age) const;  // on the thread

    supervisor& routes_;
    const state::letter_location location_;
    core::logger& log_;
    std::map<std::string, progress> by_route_;
    boost::asio::steady_timer timer_;
    std::optional<state::task_thread> thread_;  // the last member, so that it ends first
};

}  // namespace mqb::host
