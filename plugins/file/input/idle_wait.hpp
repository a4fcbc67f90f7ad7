// Decides when one input stops polling its file and waits for a change.
#pragma once

#include <chrono>

#include "change_watcher.hpp"

namespace mqb::file {

// An input waits only after a long series of empty polls, so that the timed rules of rotation have run their course. Wherever a change
// could go unreported, it keeps polling: a later look would lose more of a file that is truncated.
// Threads: one at a time, except for `cancel`.
class idle_wait {
public:
    idle_wait() = default;
    idle_wait(const idle_wait&) = delete;
    idle_wait& operator=(const idle_wait&) = delete;
    ~idle_wait() { watcher_->await_completions(); }

    void note_activity() noexcept { empty_polls_ = 0; }
    // The answer to a receive that has found nothing at the end of `file`.
    sdk::status answer(sdk::receive_call& call, const input_file& file, const std::string& path);
    void cancel(std::uint64_t operation) { watcher_->cancel(this, operation); }

private:
    const std::shared_ptr<change_watcher> watcher_ = change_watcher::of_process();
    std::uint64_t empty_polls_ = 0;
    std::chrono::steady_clock::time_point idle_since_;
};

}  // namespace mqb::file
