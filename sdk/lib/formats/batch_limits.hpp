// How much a reader may put into a batch.
#pragma once

#include <mqb/sdk/batch.hpp>

namespace mqb::formats {

struct batch_limits {
    batch_limits(std::uint32_t messages, std::uint64_t bytes) noexcept : max_messages(messages), max_bytes(bytes) {}
    batch_limits(const sdk::receive_call& call) noexcept
        : max_messages(call.max_messages()), max_bytes(call.max_bytes()), drains(call.drains()) {}

    // Whether one more message with `size` bytes of payload fits. The first one may have any size.
    bool admits(const sdk::batch& batch, std::uint64_t size = 0) const noexcept {
        if (batch.size() >= max_messages) return false;
        return batch.size() == 0 || max_bytes == 0 || batch.payload_bytes() + size <= max_bytes;
    }

    std::uint32_t max_messages;
    std::uint64_t max_bytes;  // 0: no limit
    bool drains = true;       // the bytes have an end that the reader can wait for
};

}  // namespace mqb::formats
