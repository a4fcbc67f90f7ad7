// The right of one process to replay the dead letters of a route on a state server, or to send its waiting messages.
#pragma once

#include "host/state/state_server.hpp"
#include "host/state/task_thread.hpp"

#include <chrono>
#include <condition_variable>

namespace mqb::state {

// The claim is an entry that names the process and expires after six intervals. Once taken, it is renewed in the background until
// destruction.
class replay_claim {
public:
    replay_claim(std::shared_ptr<state_server> server, std::string route, std::chrono::seconds interval = std::chrono::seconds{5});
    ~replay_claim();

    // Takes or confirms the claim. The failure is bad_config if another process has it.
    [[nodiscard]] core::result<void> hold();

private:
    [[nodiscard]] core::result<void> write_entry();  // with the mutex
    void renew_until_released();

    const std::shared_ptr<state_server> server_;
    const std::string route_;
    const std::chrono::seconds interval_;
    std::mutex mutex_;
    std::condition_variable released_;
    bool is_released_ = false;
    std::uint64_t version_ = 0;  // of the entry; 0 until it is taken
    std::chrono::steady_clock::time_point trusted_until_;
    task_thread thread_;  // the last member, so that it ends first
};

}  // namespace mqb::state
