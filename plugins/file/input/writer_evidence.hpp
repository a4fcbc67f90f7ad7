// Finds out whether a process is writing to a file.
//
// The kernel tells that to the file's owner, by refusing a lease. Any user who may read the directory sees the opening, the writing and
// the closing of its files as inotify events, but only from the moment at which it watches the directory.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include <mqb/sdk/unique_fd.hpp>

#include "progress/writer_events.hpp"

struct inotify_event;

namespace mqb::file {

// `unknown` for another user's or a remote file.
writer_state ask_kernel_for_writers(int descriptor);

// Without inotify, for example at its limits, the answer is `unknown`. Any thread.
class writer_evidence {
public:
    // A user has few inotify instances, so the inputs that follow logs share one.
    static std::shared_ptr<writer_evidence> of_process();

    // `directory` is empty or ends with a slash.
    void watch(const std::string& directory);
    // Call regularly, or the kernel's queue overflows and all evidence is forgotten.
    void read_events();
    // An empty path: the file has no name. If nothing is known, its directory is watched from now on.
    writer_state writers_of(int descriptor, const std::string& path);

private:
    using activity = writer_events::activity;

    void add_watch(const std::string& directory);
    void take_events();
    void note(const inotify_event& event, const std::string& path);
    [[nodiscard]] bool may_have_missed_change(int descriptor, const std::string& directory) const;

    std::mutex mutex_;
    sdk::unique_fd events_;
    std::map<std::string, int> watches_;  // by directory; -1 if it cannot be watched
    std::multimap<int, std::string> directories_;
    std::map<std::string, writer_events> files_;
    std::map<std::uint32_t, writer_events> renamed_;      // by the cookie of the event
    std::chrono::system_clock::time_point missed_until_;  // events before it may be forgotten or unread
};

}  // namespace mqb::file
