#include "arrivals.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/vfs.h>

namespace mqb::file::whole {

// A listing can miss a file and yet show a later one, so a file also waits for those that precede it in both name and time.
std::vector<listed_file> arrivals::select_stable(std::vector<listed_file> files) {
    const auto now = std::chrono::steady_clock::now();
    std::map<std::string, sighting> current;
    std::vector<listed_file> stable;
    std::int64_t oldest_unstable = INT64_MAX;
    for (listed_file& entry : files) {
        const auto since = is_unchanged(entry.path, entry.look) ? sightings_.at(entry.path).since : now;
        current.emplace(entry.path, sighting{entry.look, since});
        if (now - since >= period_) {
            if (entry.look.changed < oldest_unstable) stable.push_back(std::move(entry));
        } else {
            oldest_unstable = std::min(oldest_unstable, entry.look.changed);
        }
    }
    sightings_ = std::move(current);
    return stable;
}

bool arrivals::is_unchanged(const std::string& path, const file_look& look) const {
    const auto entry = sightings_.find(path);
    return entry != sightings_.end() && is_same_file(entry->second.look, look);
}

// A read lease is refused while there is a writer. Network file systems also refuse it for other reasons.
writer_state find_writer(int descriptor) {
    constexpr std::array<std::uint32_t, 5> local_types{EXT4_SUPER_MAGIC, XFS_SUPER_MAGIC, BTRFS_SUPER_MAGIC, TMPFS_MAGIC,
                                                       OVERLAYFS_SUPER_MAGIC};
    struct statfs volume {};
    if (::fstatfs(descriptor, &volume) != 0) return writer_state::unknown;
    if (std::ranges::count(local_types, static_cast<std::uint32_t>(volume.f_type)) == 0) return writer_state::unknown;
    // A writer that arrives during the lease raises a signal. SIGIO would end the process, whereas SIGURG is ignored.
    if (::fcntl(descriptor, F_SETSIG, SIGURG) != 0) return writer_state::unknown;
    if (::fcntl(descriptor, F_SETLEASE, F_RDLCK) != 0) return errno == EAGAIN ? writer_state::present : writer_state::unknown;
    ::fcntl(descriptor, F_SETLEASE, F_UNLCK);
    return writer_state::absent;
}

}  // namespace mqb::file::whole
