#include "change_watcher.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstring>
#include <system_error>
#include <utility>

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>

#include <mqb/sdk/thread.hpp>

namespace mqb::file {
namespace {

// Also the watch of the event that reports an overflow.
constexpr int all_watches = -1;

}  // namespace

std::shared_ptr<change_watcher> change_watcher::of_process() {
    static std::mutex mutex;
    static std::weak_ptr<change_watcher> current;
    const std::lock_guard lock(mutex);
    std::shared_ptr<change_watcher> watcher = current.lock();
    if (!watcher) watcher = std::make_shared<change_watcher>();
    current = watcher;
    return watcher;
}

change_watcher::~change_watcher() {
    if (!thread_.joinable()) return;
    ::eventfd_write(stop_signal_.get(), 1);
    thread_.join();
}

bool change_watcher::start() try {
    if (thread_.joinable()) return true;
    if (!events_) events_ = sdk::unique_fd(::inotify_init1(IN_CLOEXEC | IN_NONBLOCK));
    if (!stop_signal_) stop_signal_ = sdk::unique_fd(::eventfd(0, EFD_CLOEXEC));
    if (!events_ || !stop_signal_) return false;
    thread_ = sdk::start_thread([this] { run(); });
    return true;
} catch (const std::system_error&) { return false; }

bool change_watcher::hold(const void* owner, sdk::receive_call& call, const input_file& file, const std::string& path) {
    const std::lock_guard lock(mutex_);
    if (!start()) return false;
    // The removal of an open file is a change of its link count.
    const int watch = ::inotify_add_watch(events_.get(), path.c_str(), IN_MODIFY | IN_ATTRIB | IN_MOVE_SELF);
    if (watch < 0) return false;
    // What happened before the watch existed has no event.
    if (file.named_by(path) != naming::same || file.size() != file.position()) {
        remove_if_unused(watch);
        return false;
    }
    const auto added = held_.emplace(watch, held_receive{owner, {}});
    added->second.call = call.later();
    return true;
}

void change_watcher::cancel(const void* owner, std::uint64_t operation) {
    std::unique_lock lock(mutex_);
    const auto found =
        std::ranges::find_if(held_, [&](const auto& entry) { return entry.second.owner == owner && entry.second.call.id() == operation; });
    if (found == held_.end()) return;
    const int watch = found->first;
    sdk::operation<sdk::receive_call> cancelled = std::move(found->second.call);
    held_.erase(found);
    remove_if_unused(watch);
    lock.unlock();
    cancelled.complete(sdk::status::cancelled);
}

void change_watcher::await_completions() { const std::lock_guard lock(completion_mutex_); }

void change_watcher::remove_if_unused(int watch) {
    if (!held_.contains(watch)) ::inotify_rm_watch(events_.get(), watch);
}

void change_watcher::run() {
    using clock = std::chrono::steady_clock;
    constexpr std::chrono::seconds period{2};
    for (auto due = clock::now() + period;;) {
        const auto timeout = std::chrono::ceil<std::chrono::milliseconds>(due - clock::now());
        if (timeout.count() <= 0) {
            release(all_watches);
            due = clock::now() + period;
            continue;
        }
        std::array<pollfd, 2> sources{{{events_.get(), POLLIN, 0}, {stop_signal_.get(), POLLIN, 0}}};
        ::poll(sources.data(), sources.size(), static_cast<int>(timeout.count()));
        if (sources[1].revents != 0) return;
        if (sources[0].revents != 0) read_events();
    }
}

void change_watcher::read_events() {
    std::array<char, 4096> bytes;
    const ssize_t size = ::read(events_.get(), bytes.data(), bytes.size());
    for (ssize_t offset = 0; offset < size;) {
        inotify_event event;
        std::memcpy(&event, bytes.data() + offset, sizeof event);
        release(event.wd);
        offset += static_cast<ssize_t>(sizeof event + event.len);
    }
}

void change_watcher::release(int watch) {
    const std::lock_guard completing(completion_mutex_);
    receives_by_watch released;
    {
        const std::lock_guard lock(mutex_);
        if (watch == all_watches) released.swap(held_);
        while (held_.contains(watch)) released.insert(held_.extract(watch));
        for (const auto& entry : released) remove_if_unused(entry.first);
    }
    for (auto& entry : released) {
        auto& call = entry.second.call;
        call.complete(call->nothing_now());
    }
}

}  // namespace mqb::file
