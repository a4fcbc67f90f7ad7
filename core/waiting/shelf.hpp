// The two places where the waiting_room keeps messages have this interface.
#pragma once

#include "core/waiting/held_batches.hpp"
#include "core/waiting_store.hpp"

namespace mqb::core {

struct due_batch {
    void* handle = nullptr;
    message_list messages;
};

// A message comes from a batch of the input, or returns from a due batch of the same shelf. In a due batch, the messages of one key
// are adjacent, in order and in one lane, so an output that keeps order holds the later ones back if one fails.
class shelf {
public:
    virtual ~shelf() = default;

    // Whether the message at `place` has to wait behind an earlier one of its key.
    [[nodiscard]] virtual bool blocks(const batch_place& place, const message& subject, std::uint64_t key) const = 0;
    // Takes over the settlement of the message. `waiting` has no content.
    virtual void put(const batch_place& place, const message& subject, waiting_message waiting) = 0;
    // Restores the notes of its messages.
    [[nodiscard]] virtual std::optional<due_batch> take_due() = 0;

    // For due batches. A settlement completes at once.
    [[nodiscard]] virtual bool owns(void* batch) const = 0;
    // When the message first failed, in ns since 1970; 0 if it has only waited behind its key.
    [[nodiscard]] virtual std::uint64_t first_failed_at(const batch_place& place) const = 0;
    virtual void settle(settle_call& request) = 0;
    virtual void free_batch(void* batch) = 0;
};

}  // namespace mqb::core
