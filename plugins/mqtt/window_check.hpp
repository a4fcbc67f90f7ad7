// Detects a broker that sends more unacknowledged messages than the client's Receive Maximum.
#pragma once

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <array>
#include <cstdint>
#include <optional>

namespace mqb::mqtt {

// The input acknowledges a batch before it reads the next, so the excess of a larger window waits in the socket. A sample notes how
// many bytes had arrived before an acknowledgement. All messages read from those bytes were in flight together, also with TLS.
class window_check {
public:
    // Call this before writing the acknowledgements of all counted messages.
    void note_acknowledgement(int socket) noexcept {
        if (!sample_ && unacknowledged_ != 0) sample_ = sample{received_bytes(socket), unacknowledged_};
        unacknowledged_ = 0;
    }

    // Counts a message with QoS 1. Returns true if it proves that the broker has exceeded the window.
    bool count_message(int socket, std::uint32_t window) noexcept {
        if (++unacknowledged_ > window) return true;
        if (!sample_ || ++sample_->messages <= window) return false;
        const std::uint64_t end = sample_->received_bytes;
        sample_.reset();
        return has_read_at_most(socket, end);
    }

private:
    struct sample {
        std::uint64_t received_bytes;
        std::uint32_t messages;
    };

    // Returns 0 if the kernel does not tell. glibc's tcp_info lacks tcpi_bytes_received, and <linux/tcp.h> conflicts with its header.
    static std::uint64_t received_bytes(int socket) noexcept {
        constexpr std::size_t field_offset = 128;
        std::array<std::uint64_t, (field_offset / sizeof(std::uint64_t)) + 1> info{};
        socklen_t size = sizeof info;
        return ::getsockopt(socket, IPPROTO_TCP, TCP_INFO, info.data(), &size) == 0 ? info.back() : 0;
    }

    // Bytes that arrive between the two calls count as read, so they cause no false warning.
    static bool has_read_at_most(int socket, std::uint64_t bytes) noexcept {
        int unread = 0;
        if (bytes == 0 || ::ioctl(socket, FIONREAD, &unread) != 0) return false;
        return received_bytes(socket) <= bytes + static_cast<std::uint64_t>(unread);
    }

    std::uint32_t unacknowledged_ = 0;
    std::optional<sample> sample_;
};

}  // namespace mqb::mqtt
