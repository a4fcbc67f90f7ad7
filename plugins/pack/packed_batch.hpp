// Packed batch: a batch of packed messages, how far each is read, and what became of the messages in it.
#pragma once

#include "reader.hpp"

#include "payload/expanding_consumer.hpp"

namespace mqb::packing {

struct packed_batch final : payload::expanding_batch {
    using expanding_batch::expanding_batch;
    void mark() noexcept override {
        source_batch::mark();
        marked_ = at;
    }
    void go_back() noexcept override {
        source_batch::go_back();
        at = marked_;
    }

    // In the message `next`.
    struct place {
        reader members;
        std::uint64_t given = 0;
        std::uint64_t contents = 0;
    };
    place at;

private:
    place marked_;
};

using payload::member_id;

}  // namespace mqb::packing
