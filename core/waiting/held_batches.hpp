// Keeps the batches of an input alive for messages that have left their flights, and settles those messages.
#pragma once

#include "core/call_pool.hpp"
#include "core/consumer.hpp"
#include "core/owned_message.hpp"

#include <deque>
#include <unordered_map>

namespace mqb::core {

// A message in a batch of the input.
struct batch_place {
    void* batch = nullptr;
    std::uint32_t index = 0;
};

// A batch is freed at the input when the route has freed it, none of its messages is held, and their settlements have returned.
class held_batches {
public:
    explicit held_batches(consumer& source) : source_(source) {}

    void hold(const batch_place& place) { ++batches_[place.batch].holds; }
    // These two end a hold. The entry is copied, and passed on by `flush`. A dropped message returns to the source.
    void settle(const batch_place& place, const settle_entry& entry);
    void drop(const batch_place& place) { release(place.batch, 1); }
    void flush();

    void free_batch(void* batch);
    [[nodiscard]] bool is_empty() const noexcept { return batches_.empty(); }

private:
    struct batch_state {
        std::size_t holds = 0;
        bool is_freed = false;
    };
    struct settlement : settle_call {
        held_batches* owner = nullptr;
        std::vector<settle_entry> copies;
        std::vector<outcome> answers;
        std::deque<std::string> reasons;
        std::deque<owned_message> replies;
    };

    void on_settled(settlement& ended);
    void release(void* batch, std::size_t holds);

    consumer& source_;
    std::unordered_map<void*, batch_state> batches_;
    call_pool<settlement> settlements_;
    std::vector<settlement*> unflushed_;
};

}  // namespace mqb::core
