#include "late_writes.hpp"

#include <cerrno>

#include <sys/inotify.h>
#include <sys/stat.h>

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::file::whole {
namespace {

constexpr std::string_view late_write_advice = "; raise `stable_for`, or have the writer rename the file when it is complete";

}  // namespace

int late_writes::watch(const std::string& current_path, const std::string& listed_path) {
    struct stat entry {};
    if (::lstat(current_path.c_str(), &entry) != 0 || !S_ISREG(entry.st_mode) || entry.st_nlink > 1) return -1;
    read_events();
    if (!events_) events_ = sdk::unique_fd(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
    const int watch_id = events_ ? ::inotify_add_watch(events_.get(), current_path.c_str(), IN_MODIFY | IN_ONESHOT) : -1;
    if (watch_id < 0) {
        const std::string reason = std::generic_category().message(errno);
        throw sdk::retry_later("cannot watch '", listed_path, "', so it is not deleted: ", reason, "; raise the limits of fs.inotify");
    }
    deleted_[watch_id].path = listed_path;
    return watch_id;
}

void late_writes::cancel(int watch_id) {
    if (deleted_.erase(watch_id) > 0) ::inotify_rm_watch(events_.get(), watch_id);
}

void late_writes::add_moved(listed_file moved) {
    constexpr std::size_t max_moved = 1000;
    moved_.push_back(std::move(moved));
    if (moved_.size() > max_moved) moved_.pop_front();
}

// The events of a file have no name, and each ends its watch.
void late_writes::read_events() {
    inotify_event event;
    while (events_ && ::read(events_.get(), &event, sizeof event) > 0) {
        const auto entry = deleted_.find(event.wd);
        if (entry == deleted_.end()) continue;
        const std::string& path = entry->second.path;
        if ((event.mask & IN_MODIFY) != 0)
            sdk::broker::report_gap(host_,
                                    sdk::join("'", path, "' was written after its deletion, and that part is lost", late_write_advice));
        deleted_.erase(entry);
    }
}

void late_writes::report() {
    read_events();
    for (auto& [watch_id, entry] : deleted_)
        if (!std::exchange(entry.is_reported, true))
            host_.warning("'", entry.path, "' was deleted while a process has it open, so its message may be incomplete",
                          late_write_advice);
    std::erase_if(moved_, [this](const listed_file& moved) {
        const std::optional<file_look> look = look_at_path(moved.path);
        if (!look || key_of(*look) != key_of(moved.look)) return true;
        if (is_same_file(*look, moved.look)) return false;
        sdk::broker::report_gap(
            host_, sdk::join("'", moved.path, "' was written after its move, so its message is incomplete", late_write_advice));
        return true;
    });
}

}  // namespace mqb::file::whole
