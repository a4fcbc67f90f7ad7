// The connections of a ZeroMQ socket, as its monitor reports them. The descriptors belong to libzmq, and are only inspected.
#pragma once

#include <mqb/sdk/unique_fd.hpp>

#include <sys/types.h>

#include <cstddef>
#include <utility>
#include <vector>

namespace mqb::zeromq {

// A peer is a connection that has finished its handshake. A probe of the port has not.
struct peer_changes {
    std::size_t joined = 0, lost = 0;
    bool has_stranded_bytes = false;  // TCP had not sent all that was written for a lost peer
};

// Threads: one.
class peer_sockets {
public:
    // With `keeps_duplicates`, it holds each connection open until remove(), and so can tell what was still unsent at its end.
    explicit peer_sockets(bool keeps_duplicates) : keeps_duplicates_(keeps_duplicates) {}

    void add(int descriptor);
    // The event does not name its connection. Any other that is still in its handshake is older, or is about to finish too.
    void note_handshake() noexcept;
    void remove(int descriptor);
    // Ends the connections that libzmq has closed, which it does without an event if another peer takes over their routing id.
    void release_closed() noexcept;
    // Since the last call.
    peer_changes take_changes() noexcept { return std::exchange(changes_, {}); }

    std::size_t count() const noexcept;
    // The last connection was lost, and no peer has joined since. libzmq may still accept messages for the lost one.
    bool awaits_peer() const noexcept { return awaits_peer_; }
    // Of all connections together.
    std::size_t unsent_bytes() const noexcept;

private:
    struct entry {
        int descriptor;
        ino_t inode;  // libzmq ends some connections without an event, and the descriptor may then be reused
        sdk::unique_fd duplicate;
        bool is_peer = false, has_stranded_bytes = false;

        void release() noexcept;
    };

    const bool keeps_duplicates_;
    std::vector<entry> entries_;
    peer_changes changes_;
    bool awaits_peer_ = false;
};

}  // namespace mqb::zeromq
