// Follows messages through libzmq's queue and the kernel's, so that an output confirms only those that have left this host.
#pragma once

#include "shared_frame.hpp"

#include <mqb/sdk/broker/publisher.hpp>

#include <deque>

namespace mqb::zeromq {

// libzmq releases a frame when it has moved it into a connection's write buffer, or when it drops the queue of a lost peer.
// The queue must outlive the socket's context. Threads: one.
class send_queue {
public:
    // Returns the place for the message's last frame.
    watched_frame& add(sdk::broker::ticket number, std::size_t bytes);
    // The socket has not accepted it.
    void remove_last() noexcept { entries_.pop_back(); }
    void clear() noexcept { entries_.clear(); }
    bool is_empty() const noexcept { return entries_.empty(); }

    // Whether libzmq's own thread has released the frame that was added last.
    bool has_written_newest() const noexcept;
    // Notes the frames that libzmq has released by now. Returns whether there were new ones.
    bool note_releases() noexcept;
    // Whether it still held any at that time.
    bool has_queued() const noexcept;
    // Returns and removes the released messages that are not among the `unsent` bytes in the kernel, measured after note_releases().
    std::vector<sdk::broker::ticket> take_sent(std::size_t unsent, std::size_t peers);

private:
    enum class stage { queued, released, taken };
    struct entry {
        sdk::broker::ticket number = 0;
        std::size_t bytes = 0;
        stage reached = stage::queued;
        watched_frame frame;
    };

    std::size_t count_ahead_of(std::size_t unsent) const noexcept;

    std::deque<entry> entries_;  // keeps their addresses
};

}  // namespace mqb::zeromq
