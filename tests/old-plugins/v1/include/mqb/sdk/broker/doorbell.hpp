// doorbell: a descriptor that becomes readable when another thread rings, to be polled beside a socket.
#pragma once

#include <mqb/sdk/status.hpp>

#include <sys/eventfd.h>
#include <unistd.h>
#include <cerrno>
#include <system_error>

namespace mqb::sdk::broker {

// Threads: [any].
class doorbell {
public:
    // Throws retry_later where the process has no descriptor left.
    doorbell() : descriptor_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
        if (descriptor_ < 0) throw retry_later("eventfd: ", std::generic_category().message(errno));
    }
    doorbell(const doorbell&) = delete;
    ~doorbell() { ::close(descriptor_); }

    // An eventfd: a library that rings it itself writes the eight bytes of a 1.
    int descriptor() const noexcept { return descriptor_; }
    void ring() const noexcept { ::eventfd_write(descriptor_, 1); }
    // Before looking at what it rang for, so that no ring is missed.
    void reset() const noexcept {
        eventfd_t rings = 0;
        ::eventfd_read(descriptor_, &rings);
    }

private:
    int descriptor_;
};

}  // namespace mqb::sdk::broker
