#include "writer_evidence.hpp"

#include <cerrno>
#include <climits>
#include <csignal>
#include <cstring>

#include <fcntl.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "file_look.hpp"
#include "progress/rotation_names.hpp"
#include "volume.hpp"

namespace mqb::file {

// A read lease is refused while there is a writer. Network file systems also refuse it for other reasons.
writer_state ask_kernel_for_writers(int descriptor) {
    if (!is_local_volume(volume_type_of(descriptor))) return writer_state::unknown;
    // A writer that arrives during the lease raises a signal. SIGIO would end the process, whereas SIGURG is ignored.
    if (::fcntl(descriptor, F_SETSIG, SIGURG) != 0) return writer_state::unknown;
    if (::fcntl(descriptor, F_SETLEASE, F_RDLCK) != 0) return errno == EAGAIN ? writer_state::present : writer_state::unknown;
    ::fcntl(descriptor, F_SETLEASE, F_UNLCK);
    return writer_state::absent;
}

std::shared_ptr<writer_evidence> writer_evidence::of_process() {
    static std::mutex mutex;
    static std::weak_ptr<writer_evidence> current;
    const std::scoped_lock lock(mutex);
    std::shared_ptr<writer_evidence> evidence = current.lock();
    if (!evidence) evidence = std::make_shared<writer_evidence>();
    current = evidence;
    return evidence;
}

void writer_evidence::watch(const std::string& directory) {
    const std::scoped_lock lock(mutex_);
    add_watch(directory);
}

void writer_evidence::read_events() {
    const std::scoped_lock lock(mutex_);
    take_events();
}

void writer_evidence::add_watch(const std::string& directory) {
    constexpr std::uint32_t mask = IN_CREATE | IN_OPEN | IN_MODIFY | IN_CLOSE | IN_MOVE | IN_DELETE | IN_EXCL_UNLINK | IN_ONLYDIR;
    constexpr std::size_t max_directories = 10'000;
    if (watches_.contains(directory) || watches_.size() >= max_directories) return;
    const std::string path = directory.empty() ? "." : directory;
    const std::uint32_t type = volume_type_at(path);
    if (type == 0) return;
    if (!events_ && is_local_volume(type)) events_ = sdk::unique_fd(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
    const int watch_id = events_ && is_local_volume(type) ? ::inotify_add_watch(events_.get(), path.c_str(), mask) : -1;
    watches_[directory] = watch_id;
    if (watch_id >= 0) directories_.emplace(watch_id, directory);
}

void writer_evidence::take_events() {
    constexpr std::size_t max_files = 200'000, max_renamed = 1000;
    constexpr int max_reads = 256;
    std::array<char, 16 * (sizeof(inotify_event) + NAME_MAX + 1)> bytes;
    for (int reads = 0; events_; ++reads) {
        const ssize_t size = ::read(events_.get(), bytes.data(), bytes.size());
        if (size <= 0) return;
        for (std::size_t offset = 0; offset < static_cast<std::size_t>(size);) {
            inotify_event event;
            std::memcpy(&event, bytes.data() + offset, sizeof event);
            const char* const name = event.len > 0 ? bytes.data() + offset + sizeof event : "";
            offset += sizeof event + event.len;
            if ((event.mask & IN_Q_OVERFLOW) != 0 || files_.size() > max_files) {
                files_.clear();
                missed_until_ = std::chrono::system_clock::now();
            }
            for (auto [next, last] = directories_.equal_range(event.wd); next != last; ++next) {
                if ((event.mask & IN_IGNORED) != 0) watches_.erase(next->second);
                if (event.len > 0 && (event.mask & IN_ISDIR) == 0) note(event, next->second + name);
            }
            if ((event.mask & IN_IGNORED) != 0) directories_.erase(event.wd);
        }
        if (renamed_.size() > max_renamed) renamed_.erase(renamed_.begin(), std::prev(renamed_.end()));
        // A closing counts only if no later event is left unread.
        if (reads < max_reads) continue;
        std::erase_if(files_, [](const auto& file) { return file.second.last == activity::closed; });
        missed_until_ = std::chrono::system_clock::now();
        return;
    }
}

void writer_evidence::note(const inotify_event& event, const std::string& path) {
    writer_events& file = files_[path];
    if ((event.mask & IN_CREATE) != 0) {
        file = {activity::created};
    } else if ((event.mask & IN_OPEN) != 0) {
        file.note_opening();
    } else if ((event.mask & IN_MODIFY) != 0) {
        file.note_change();
    } else if ((event.mask & IN_CLOSE) != 0) {
        file.note_closing((event.mask & IN_CLOSE_WRITE) != 0);
    } else if ((event.mask & IN_MOVED_TO) != 0) {
        // A file that comes from another directory was renamed into place.
        const auto renamed = renamed_.extract(event.cookie);
        file = renamed ? renamed.mapped() : writer_events{activity::closed};
    } else {
        if ((event.mask & IN_MOVED_FROM) != 0) renamed_[event.cookie] = file;
        file = {};
    }
    if (file.last == activity::none && file.open_count == 0) files_.erase(path);
}

// The closing may have been missed too, so this holds only for a while.
bool writer_evidence::may_have_missed_change(int descriptor, const std::string& directory) const {
    using clock = std::chrono::system_clock;
    constexpr std::chrono::hours max_wait{1};
    const auto watched = watches_.find(directory);
    if (watched == watches_.end() || watched->second < 0 || clock::now() - missed_until_ >= max_wait) return false;
    const clock::time_point changed{std::chrono::nanoseconds(look_at_open(descriptor).value_or(file_look{}).changed)};
    return changed <= missed_until_ && clock::now() - changed < max_wait;
}

writer_state writer_evidence::writers_of(int descriptor, const std::string& path) {
    const writer_state certain = ask_kernel_for_writers(descriptor);
    if (certain != writer_state::unknown || path.empty()) return certain;
    const std::scoped_lock lock(mutex_);
    const std::string directory(directory_of(path));
    add_watch(directory);
    take_events();
    const auto known = files_.find(path);
    if (known != files_.end() && known->second.last != activity::none) return known->second.state();
    return may_have_missed_change(descriptor, directory) ? writer_state::unclosed : writer_state::unknown;
}

}  // namespace mqb::file
