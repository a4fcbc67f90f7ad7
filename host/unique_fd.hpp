// Owns a file descriptor for the duration of a scope. Plugins use <mqb/sdk/unique_fd.hpp>.
#pragma once

#include <unistd.h>

namespace mqb::host {

class unique_fd {
public:
    explicit unique_fd(int fd) noexcept : fd_(fd) {}
    unique_fd(const unique_fd&) = delete;
    unique_fd& operator=(const unique_fd&) = delete;
    ~unique_fd() {
        if (fd_ >= 0) ::close(fd_);
    }
    // Negative if the descriptor could not be opened.
    [[nodiscard]] int get() const noexcept { return fd_; }

private:
    const int fd_;
};

}  // namespace mqb::host
