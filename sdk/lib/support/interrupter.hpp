// Ends a blocking call on a socket when the host has cancelled the operation and the server does not respond.
#pragma once

#include <mqb/sdk/unique_fd.hpp>

#include <fcntl.h>
#include <sys/socket.h>
#include <atomic>
#include <chrono>
#include <mutex>

namespace mqb::support {

// A call that is merely slow gets this long to finish, because breaking it causes redeliveries.
inline constexpr std::chrono::seconds cancellation_grace{3};

// Threads: any.
class interrupter {
public:
    // Keeps a duplicate, so that a descriptor which the client library has closed and the process has reused is never shut down.
    void watch(int socket) noexcept {
        const std::lock_guard lock(mutex_);
        socket_ = sdk::unique_fd(::fcntl(socket, F_DUPFD_CLOEXEC, 0));
        begin_call();
    }
    void forget() noexcept {
        const std::lock_guard lock(mutex_);
        socket_.close();
    }
    void begin_call() noexcept { began_ = std::chrono::steady_clock::now(); }
    void interrupt() noexcept {
        const std::lock_guard lock(mutex_);
        if (socket_ && std::chrono::steady_clock::now() - began_.load() >= cancellation_grace) ::shutdown(socket_.get(), SHUT_RDWR);
    }

private:
    std::mutex mutex_;
    sdk::unique_fd socket_;
    std::atomic<std::chrono::steady_clock::time_point> began_;
};

}  // namespace mqb::support
