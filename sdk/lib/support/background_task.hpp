// A thread for periodic work, whose pauses end when its owner stops it.
#pragma once

#include <mqb/sdk/thread.hpp>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <mutex>

namespace mqb::support {

// Declare it after the members that its body uses, so that it stops first. Threads: start, is_started and stop are for the owner.
class background_task {
public:
    background_task() = default;
    background_task(const background_task&) = delete;
    ~background_task() { stop(); }

    // Once. The body loops while pause() returns true.
    template <class Body>
    void start(Body body) {
        thread_ = sdk::start_thread(std::move(body));
    }
    bool is_started() const noexcept { return thread_.joinable(); }

    // Returns false as soon as the task is stopping.
    bool pause(std::chrono::milliseconds duration) {
        std::unique_lock lock(mutex_);
        return !stopped_.wait_for(lock, duration, [this] { return is_stopping(); });
    }
    bool is_stopping() const noexcept { return is_stopping_; }

    // Waits until the body has returned.
    void stop() {
        {
            const std::lock_guard lock(mutex_);
            is_stopping_ = true;
        }
        stopped_.notify_all();
        if (thread_.joinable()) thread_.join();
    }

private:
    std::mutex mutex_;  // orders a change of the flag with the start of a pause
    std::condition_variable stopped_;
    std::atomic<bool> is_stopping_ = false;
    std::thread thread_;
};

}  // namespace mqb::support
