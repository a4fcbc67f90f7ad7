#include "periodic_sync.hpp"

#include <algorithm>
#include <cerrno>
#include <utility>

#include <unistd.h>

#include <mqb/sdk/thread.hpp>

namespace mqb::file {

periodic_sync::~periodic_sync() {
    {
        std::lock_guard lock(mutex_);
        stopping_ = true;
    }
    changed_.notify_all();
    if (thread_.joinable()) thread_.join();
}

void periodic_sync::start() {
    if (!thread_.joinable()) thread_ = sdk::start_thread([this] { run(); });
}

void periodic_sync::wrote(int descriptor) {
    bool is_first;
    {
        std::lock_guard lock(mutex_);
        is_first = dirty_.empty();
        if (is_first) since_ = clock::now();
        dirty_.insert(descriptor);
    }
    if (is_first) changed_.notify_all();
}

int periodic_sync::error(int descriptor) {
    std::lock_guard lock(mutex_);
    const auto found = errors_.find(descriptor);
    return found != errors_.end() ? found->second : 0;
}

bool periodic_sync::has_errors() {
    std::lock_guard lock(mutex_);
    return !errors_.empty();
}

int periodic_sync::finish(int descriptor) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this, descriptor] { return syncing_ != descriptor; });
    const bool is_dirty = dirty_.erase(descriptor) + round_.erase(descriptor) != 0;
    if (const auto failed = errors_.extract(descriptor)) return failed.mapped();
    return is_dirty && ::fdatasync(descriptor) != 0 ? errno : 0;
}

void periodic_sync::run() {
    std::unique_lock lock(mutex_);
    while (!stopping_) {
        if (dirty_.empty())
            changed_.wait(lock);
        else if (const auto at = due(); clock::now() < at)
            changed_.wait_until(lock, at);
        else
            sync_round(lock);
    }
}

void periodic_sync::sync_round(std::unique_lock<std::mutex>& lock) {
    const auto begin = clock::now();
    round_ = std::exchange(dirty_, {});
    while (!round_.empty()) {
        const int descriptor = round_.extract(round_.begin()).value();
        if (errors_.contains(descriptor)) continue;
        syncing_ = descriptor;
        lock.unlock();
        const int error = ::fdatasync(descriptor) == 0 ? 0 : errno;
        lock.lock();
        syncing_ = -1;
        if (error != 0) errors_.emplace(descriptor, error);
        changed_.notify_all();
    }
    // A disk that was slow once is forgotten in time.
    longest_ = std::max<clock::duration>(clock::now() - begin, longest_ - longest_ / 8);
}

}  // namespace mqb::file
