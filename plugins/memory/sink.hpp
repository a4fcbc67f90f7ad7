// sink: what stands behind an output of this plugin: a channel of the process, or a socket.
#pragma once

#include <mqb/sdk.hpp>

namespace mqb::memory {

// Threads: as the functions of the same names of a publisher.
class sink {
public:
    sink() = default;
    sink(const sink&) = delete;
    virtual ~sink() = default;
    virtual void connect() = 0;
    virtual sdk::status send(sdk::send_call& call) = 0;
    virtual void cancel(std::uint64_t operation) = 0;
    // The caller behind a message of a pending send, or of the next one, no longer waits for the response.
    virtual void sender_gone(const std::string& /*message_uuid*/) {}
    // The thread that waits for the pending sends is the only reader of the channel `topic`, to which they lead.
    virtual void sender_blocked(const std::string& /*topic*/) {}
};

}  // namespace mqb::memory
