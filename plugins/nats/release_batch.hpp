// release_batch: destroys messages in groups. natsMsg_Destroy wakes the garbage collector thread of nats.c, which is costly per message.
#pragma once

#include "connection.hpp"

#include <malloc.h>
#include <vector>

namespace mqb::nats {

class release_batch {
public:
    // bytes: the size of the payload and the headers.
    void add(message spent, std::size_t bytes) {
        messages_.push_back(std::move(spent));
        bytes_ += bytes;
        if (messages_.size() >= max_messages || bytes_ >= max_bytes) release();
    }
    void take_front(std::deque<message>& received) {
        message spent = std::move(received.front());
        received.pop_front();
        const std::size_t bytes = ::malloc_usable_size(spent.get());  // a received message is one allocation
        add(std::move(spent), bytes);
    }
    void release() noexcept {
        messages_.clear();
        bytes_ = 0;
    }

private:
    static constexpr std::size_t max_messages = 128, max_bytes = 256 << 10;

    std::vector<message> messages_;
    std::size_t bytes_ = 0;
};

}  // namespace mqb::nats
