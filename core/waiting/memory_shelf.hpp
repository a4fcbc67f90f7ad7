// Keeps waiting messages in their batches, unacknowledged.
#pragma once

#include "core/route/route_context.hpp"
#include "core/waiting/shelf.hpp"

#include <list>
#include <map>

namespace mqb::core {

// Each key has a queue, and so has each message without a key. A queue is either scheduled for the time of its head, or *lent*: its
// first messages are in a due batch. If one of those comes back, the queue is blocked, so the rest of them comes back too.
class memory_shelf final : public shelf {
public:
    memory_shelf(route_context& context, held_batches& source) : context_(context), source_(source) {}

    [[nodiscard]] bool blocks(const batch_place& place, const message& subject, std::uint64_t key) const override;
    void put(const batch_place& place, const message& subject, waiting_message waiting) override;
    [[nodiscard]] std::optional<due_batch> take_due() override;
    [[nodiscard]] bool owns(void* batch) const override { return lent_.contains(batch); }
    void settle(settle_call& request) override;
    void free_batch(void* batch) override;

    [[nodiscard]] bool may_block() const noexcept { return !queues_.empty() || !ending_lanes_.empty(); }
    [[nodiscard]] std::size_t count() const noexcept { return count_; }
    // Of the message that is due first; 0 if none is scheduled.
    [[nodiscard]] std::uint64_t next_due_at() const;
    // Returns the messages of these lanes to the source, whose next reader must not wait for them.
    void end_lanes(std::span<const std::uint64_t> lanes);
    // At a stop, when no due batch is left: the messages return to the source.
    void give_back();
    [[nodiscard]] bool is_at_rest() const noexcept { return !wake_up_.is_pending(); }

private:
    struct entry {
        batch_place origin;
        message subject;
        std::uint64_t due_at = 0;  // ns since 1970
        std::uint64_t due_ns = 0;  // by the steady clock, which decides
        std::string resume = {};
    };
    struct queue {
        std::list<entry> entries;
        std::uint32_t lent = 0;
        bool is_blocked = false;
    };
    struct loan {
        std::uint64_t key = 0;
        std::list<entry>::iterator position;
        bool is_open = true;
    };
    struct lent_batch {
        std::vector<message> messages;
        std::vector<loan> loans;
    };

    [[nodiscard]] bool has_returned(std::uint64_t lane) const;
    [[nodiscard]] bool return_if_ending(const entry& waiting);
    void lend(std::uint64_t key, lent_batch& into, std::uint64_t& bytes);
    void end_loan(loan& ended);
    void schedule(std::uint64_t key);
    void arm_wake_up();

    route_context& context_;
    timers& clock_ = *context_.clock;
    held_batches& source_;
    std::unordered_map<std::uint64_t, queue> queues_;
    std::multimap<std::uint64_t, std::uint64_t> schedule_;  // keys, by the steady time of their heads
    std::unordered_map<void*, std::unique_ptr<lent_batch>> lent_;
    std::map<std::uint64_t, bool> ending_lanes_;  // true: a message of the lane has been returned
    std::uint64_t next_unkeyed_ = 0;
    std::size_t count_ = 0;  // of all entries
    callback_timer wake_up_{clock_, [this] { arm_wake_up(); }};
};

}  // namespace mqb::core
