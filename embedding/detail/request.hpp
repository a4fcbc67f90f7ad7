// request: something that an application has asked an open endpoint for, and who is told when it is done. Private.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

namespace mqb::embedding {

// Filled by the endpoint's side, read by who asked after it is done. Any thread.
class request {
public:
    virtual ~request() = default;

    // Of the endpoint's side: done, with what `fill` notes here, or not done for this reason. The first counts, later ones are ignored.
    template <class Fill>
    void finish(Fill fill) {
        std::function<void()> next;
        {
            std::lock_guard lock{mutex_};
            if (is_done_) return;
            fill();
            is_done_ = true;
            next = std::move(next_);
            changed_.notify_all();
        }
        if (next) next();
    }
    void fail(const std::string& why) {
        finish([&] { on_failed(why); });
    }
    [[nodiscard]] bool is_done() const {
        std::lock_guard lock{mutex_};
        return is_done_;
    }

    // Of who asked. False: not within that time.
    [[nodiscard]] bool wait_for(std::chrono::milliseconds most) {
        std::unique_lock lock{mutex_};
        return changed_.wait_for(lock, most, [this] { return is_done_; });
    }
    void wait() {
        std::unique_lock lock{mutex_};
        changed_.wait(lock, [this] { return is_done_; });
    }
    // Called once, on whichever thread ends it, or in here if it is done.
    void then(std::function<void()> next) {
        {
            std::lock_guard lock{mutex_};
            if (!is_done_) {
                next_ = std::move(next);
                return;
            }
        }
        next();
    }
    std::atomic<bool> is_cancelled{false};

protected:
    virtual void on_failed(const std::string& why) = 0;

private:
    mutable std::mutex mutex_;
    std::condition_variable changed_;
    bool is_done_ = false;
    std::function<void()> next_;
};

}  // namespace mqb::embedding
