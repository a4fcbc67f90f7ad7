#include "peer_sockets.hpp"

#include "support/unsent_bytes.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>

namespace mqb::zeromq {

namespace {

// 0 unless it is an open socket.
ino_t inode_of(int descriptor) noexcept {
    struct stat status {};
    return ::fstat(descriptor, &status) == 0 && S_ISSOCK(status.st_mode) ? status.st_ino : 0;
}

}  // namespace

void peer_sockets::entry::release() noexcept {
    if (duplicate) has_stranded_bytes = support::unsent_bytes(duplicate.get()) != 0;
    duplicate.close();
}

void peer_sockets::add(int descriptor) {
    std::erase_if(entries_, [&](const entry& one) { return one.descriptor == descriptor; });
    const ino_t inode = inode_of(descriptor);
    const bool needs_duplicate = keeps_duplicates_ && inode != 0;
    entries_.push_back({descriptor, inode, sdk::unique_fd(needs_duplicate ? ::fcntl(descriptor, F_DUPFD_CLOEXEC, 0) : -1)});
}

void peer_sockets::note_handshake() noexcept {
    const auto newest = std::ranges::find(entries_.rbegin(), entries_.rend(), false, &entry::is_peer);
    if (newest != entries_.rend()) newest->is_peer = true;
    ++changes_.joined;
    awaits_peer_ = false;
}

void peer_sockets::remove(int descriptor) {
    const auto found = std::ranges::find(entries_, descriptor, &entry::descriptor);
    if (found == entries_.end()) return;
    found->release();
    if (found->is_peer) {
        ++changes_.lost;
        changes_.has_stranded_bytes = changes_.has_stranded_bytes || found->has_stranded_bytes;
        awaits_peer_ = entries_.size() == 1;
    }
    entries_.erase(found);
}

void peer_sockets::release_closed() noexcept {
    for (entry& one : entries_)
        if (one.duplicate && inode_of(one.descriptor) != one.inode) one.release();
}

std::size_t peer_sockets::count() const noexcept { return static_cast<std::size_t>(std::ranges::count(entries_, true, &entry::is_peer)); }

std::size_t peer_sockets::unsent_bytes() const noexcept {
    std::size_t total = 0;
    for (const entry& one : entries_) {
        const std::size_t bytes = one.is_peer ? support::unsent_bytes(one.descriptor) : 0;
        if (bytes != 0 && inode_of(one.descriptor) == one.inode) total += bytes;
    }
    return total;
}

}  // namespace mqb::zeromq
