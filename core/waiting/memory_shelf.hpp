// Keeps waiting messages in their batches, unacknowledged.
#pragma once

#include "core/ledger/ledger.hpp"
#include "core/route/route_context.hpp"
#include "core/waiting/shelf.hpp"

#include <list>
#include <map>

namespace mqb::core {

// Each key has a queue, and so has each message without a key. A queue is either scheduled for the time of its head, or *lent*: its
// first messages are in a due batch. If one of those comes back, the queue is blocked, so the rest of them comes back too.
class memory_shelf final : public shelf {
public:
    struct waiting_front {
        message subject;
        const failure_note* note = nullptr;
        std::uint64_t due_at = 0;  // ns since 1970
    };

    // `book` is the ledger of `source`.
    memory_shelf(route_context& context, held_batches& source, ledger& book) : context_(context), source_(source), book_(book) {}

    [[nodiscard]] bool blocks(const batch_place& place, const message& subject, std::uint64_t key) const override;
    void put(const batch_place& place, const message& subject, waiting_message waiting) override;
    [[nodiscard]] std::optional<due_batch> take_due() override;
    [[nodiscard]] bool owns(void* batch) const override { return lent_.contains(batch); }
    [[nodiscard]] std::uint64_t first_failed_at(const batch_place& place) const override;
    void settle(settle_call& request) override;
    void free_batch(void* batch) override;

    [[nodiscard]] bool may_block() const noexcept { return !queues_.empty() || !ending_lanes_.empty(); }
    [[nodiscard]] std::size_t count() const noexcept { return count_; }
    [[nodiscard]] std::size_t count_behind() const noexcept { return count_ - queues_.size(); }
    // The message that is due first, unless all are being sent. It is valid until the next event of the route.
    [[nodiscard]] std::optional<waiting_front> front() const;
    // These two make dead letters of the messages at the heads of queues: of the front, and of those that are due after a steady time.
    void give_up_front();
    void give_up_after(std::uint64_t deadline_ns, std::string_view reason);

    // The source may deliver all waiting messages again.
    void expect_copies();
    [[nodiscard]] bool expects_copies() const noexcept { return !originals_.empty(); }
    // If a received message is such a copy, it takes over the place and the backoff of its original, which returns to the source.
    [[nodiscard]] bool adopt_copy(const batch_place& place, const message& subject, std::uint64_t key);

    // Returns the messages of these lanes to the source, whose next reader must not wait for them.
    void end_lanes(std::span<const std::uint64_t> lanes);
    // At a stop, when no due batch is left: the messages return to the source.
    void give_back();
    [[nodiscard]] bool is_at_rest() const noexcept { return !wake_up_.is_pending(); }

private:
    struct entry;
    struct original {
        std::uint64_t key = 0;
        entry* waiting = nullptr;
    };
    using original_index = std::multimap<std::uint64_t, original>;  // by fingerprint, and then in the order of each queue
    using key_schedule = std::multimap<std::uint64_t, std::uint64_t>;
    struct entry {
        batch_place origin;
        message subject;
        std::uint64_t due_at = 0;  // ns since 1970
        std::uint64_t due_ns = 0;  // by the steady clock, which decides
        std::string resume = {};
        failure_note note = {};
        std::optional<original_index::iterator> indexed = {};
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
    void remove(queue& from, std::list<entry>::iterator position);
    void give_up(key_schedule::iterator position, std::string_view reason);
    [[nodiscard]] std::uint64_t fingerprint(const message& subject, std::uint64_t key) const;
    void lend(std::uint64_t key, lent_batch& into, std::uint64_t& bytes);
    void end_loan(loan& ended);
    void schedule(std::uint64_t key);
    void arm_wake_up();

    route_context& context_;
    timers& clock_ = *context_.clock;
    held_batches& source_;
    ledger& book_;
    std::unordered_map<std::uint64_t, queue> queues_;
    key_schedule schedule_;  // keys, by the steady time of their heads
    std::unordered_map<void*, std::unique_ptr<lent_batch>> lent_;
    std::map<std::uint64_t, bool> ending_lanes_;  // true: a message of the lane has been returned
    original_index originals_;                    // the entries of which a copy is expected
    bool marks_first_deliveries_ = false;         // the source has given a delivery count of 1, so 0 means a redelivery
    std::uint64_t next_unkeyed_ = 0;
    std::size_t count_ = 0;  // of all entries
    callback_timer wake_up_{clock_, [this] { arm_wake_up(); }};
};

}  // namespace mqb::core
