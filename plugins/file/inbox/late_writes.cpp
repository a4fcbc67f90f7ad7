#include "late_writes.hpp"

#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::file {

void late_writes::watch(int descriptor, const std::string& listed_path) {
    struct stat status {};
    if (::fstat(descriptor, &status) != 0 || status.st_nlink > 0) return;
    report();
    if (!events_) events_ = sdk::unique_fd(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
    const std::string path = sdk::join("/proc/self/fd/", descriptor);
    const int watch_id = events_ ? ::inotify_add_watch(events_.get(), path.c_str(), IN_MODIFY | IN_ONESHOT) : -1;
    if (watch_id >= 0) paths_[watch_id] = listed_path;
}

// The events of a file have no name, and each ends its watch.
void late_writes::report() {
    inotify_event event;
    while (events_ && ::read(events_.get(), &event, sizeof event) > 0) {
        const auto path = paths_.extract(event.wd);
        if (path && (event.mask & IN_MODIFY) != 0) report_loss(path.mapped());
    }
}

void late_writes::report_loss(const std::string& path) const {
    sdk::broker::report_gap(host_, sdk::join("'", path, "' was written after its deletion, and that part is lost; raise ",
                                             "`stable_for`, or have the writer rename the file when it is complete"));
}

}  // namespace mqb::file
