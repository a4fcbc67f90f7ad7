// Owns a file descriptor.
#pragma once

#include <unistd.h>

#include <utility>

namespace mqb::sdk {

class unique_fd {
public:
    unique_fd() = default;
    // Takes ownership. A negative value, such as the result of a failed open, is no descriptor.
    explicit unique_fd(int fd) noexcept : fd_(fd) {}
    unique_fd(unique_fd&& other) noexcept : fd_(other.release()) {}
    unique_fd& operator=(unique_fd&& other) noexcept {
        if (this != &other) close(), fd_ = other.release();
        return *this;
    }
    ~unique_fd() { close(); }

    [[nodiscard]] int get() const noexcept { return fd_; }
    explicit operator bool() const noexcept { return fd_ >= 0; }
    // Passes ownership to the caller.
    int release() noexcept { return std::exchange(fd_, -1); }
    void close() noexcept {
        if (fd_ >= 0) ::close(release());
    }

private:
    int fd_ = -1;
};

}  // namespace mqb::sdk
