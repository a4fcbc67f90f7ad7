// Copies a bounded sample of a route's messages for `mqbridge tap`.
#pragma once

#include "core/message.hpp"

#include <atomic>
#include <list>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace mqb::host {

struct sampled_message {
    std::array<std::uint8_t, 16> id{};
    std::uint64_t size = 0;              // of the whole payload
    std::optional<std::string> payload;  // its beginning; none for a null payload
    std::string metadata;                // the beginning of the block
};

// Any thread.
class tap_point {
public:
    struct sampler {
        std::size_t max_messages = 0;
        std::size_t max_bytes = 0;  // of each payload
        std::vector<sampled_message> messages = {};
    };
    using handle = std::list<sampler>::iterator;

    [[nodiscard]] handle attach(std::size_t max_messages, std::size_t max_bytes);
    [[nodiscard]] bool has_messages(handle which);
    [[nodiscard]] std::vector<sampled_message> detach(handle which);

    // For a route in another process: the most that any sampler still wants, and what that process has sampled.
    [[nodiscard]] sampler demand();
    void relay(const std::vector<sampled_message>& messages);

    // Never waits: the batch is skipped if another thread has the lock.
    void offer(const core::message_list& messages) noexcept;

private:
    std::atomic<bool> is_wanted_{false};
    std::mutex mutex_;
    std::list<sampler> samplers_;
};

}  // namespace mqb::host
