#include "peer_sockets.hpp"

#include "support/unsent_bytes.hpp"

#include <sys/stat.h>

#include <algorithm>

namespace mqb::zeromq {

namespace {

ino_t inode_of(int descriptor) noexcept {
    struct stat status {};
    return ::fstat(descriptor, &status) == 0 ? status.st_ino : 0;
}

}  // namespace

void peer_sockets::add(int descriptor) {
    remove(descriptor);
    entries_.push_back({descriptor, inode_of(descriptor)});
}

void peer_sockets::note_handshake() noexcept {
    const auto newest = std::ranges::find(entries_.rbegin(), entries_.rend(), false, &entry::is_peer);
    if (newest != entries_.rend()) newest->is_peer = true;
}

bool peer_sockets::remove(int descriptor) {
    const auto found = std::ranges::find(entries_, descriptor, &entry::descriptor);
    if (found == entries_.end()) return false;
    const bool was_peer = found->is_peer;
    entries_.erase(found);
    return was_peer;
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
