// The connections of a ZeroMQ socket, as its monitor reports them. The descriptors belong to libzmq, and are only inspected.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <vector>

namespace mqb::zeromq {

// Threads: one.
class peer_sockets {
public:
    void add(int descriptor);
    // The event does not name its connection. Any other that is still in its handshake is older, or is about to finish too.
    void note_handshake() noexcept;
    // Returns whether it had finished its handshake. A probe of the port has not.
    bool remove(int descriptor);

    std::size_t count() const noexcept;
    // Of all connections together.
    std::size_t unsent_bytes() const noexcept;

private:
    struct entry {
        int descriptor;
        ino_t inode;  // libzmq ends some connections without an event, and the descriptor may then be reused
        bool is_peer = false;
    };

    std::vector<entry> entries_;
};

}  // namespace mqb::zeromq
