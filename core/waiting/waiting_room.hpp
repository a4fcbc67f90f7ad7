// Takes the messages that wait for a retry out of their flights, and brings them back when they are due.
#pragma once

#include "core/passing.hpp"
#include "core/waiting/memory_shelf.hpp"
#include "core/waiting/stored_shelf.hpp"

namespace mqb::core {

// It stands between the input's steps and the dispatch queue, which settles and frees both received and due batches through it.
// A route has one only if route_context::notes is set.
//
// Invariants:
//   - A message of the input stays unsettled until it is stored, or until its due batch settles it.
//   - The waiting messages of one key are on one shelf, in the order in which they were put there.
class waiting_room final : public passing_consumer {
public:
    // `source` is the top of the input, and `book` its ledger, which has `policy`. `leaf` are the promises of its endpoint.
    waiting_room(route_context& context, consumer& source, ledger& book, const failure_policy& policy, const promises& leaf);

    status settle(settle_call& request) override;
    void free_batch(void* batch) override;
    void lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns) override;

    // Of a batch of the input, before it is sent.
    void note_received(const message_list& messages);
    // The input has lost or regained its connection. Another host may have read it in between, and it may deliver messages again.
    void note_input_link(link_state state);
    // Nothing new may be sent while this is false.
    [[nodiscard]] bool knows_keys() const noexcept { return !stored_ || stored_->client().knows_keys(); }
    // Whether put_behind_key can be true.
    [[nodiscard]] bool may_block() const noexcept;
    // These two take over the settlement of the message. The first does so only if its key waits, or if it is the copy of a message
    // that waits. `key` is 0 without order_by. `tries` are the deliveries that its flight has made before.
    [[nodiscard]] bool put_behind_key(const batch_place& place, const message& subject, std::uint64_t key, std::uint32_t tries);
    void postpone(const batch_place& place, const message& subject, std::uint32_t tries, failure_note why, std::uint64_t due_at);
    [[nodiscard]] std::optional<due_batch> take_due();

    [[nodiscard]] bool owns(void* batch) const { return memory_.owns(batch) || (stored_ && stored_->owns(batch)); }
    // Of a message that has come back from a wait, in ns since 1970; otherwise 0.
    [[nodiscard]] std::uint64_t first_failed_at(const batch_place& place);
    [[nodiscard]] ledger& ledger_of(void* batch) const { return stored_ && stored_->owns(batch) ? stored_->book() : book_; }
    // Messages fail faster than they are stored, so the input must not be read.
    [[nodiscard]] bool is_backlogged() const noexcept { return stored_ && stored_->client().unstored() >= max_unstored; }
    // Why messages cannot be stored; empty if they can.
    [[nodiscard]] std::string_view obstacle() const noexcept { return stored_ ? std::string_view{stored_->client().obstacle()} : ""; }
    // Shows in the status what waits in memory, and warns if that keeps the input from being read. `is_idle`: the route has no flight.
    void report(bool is_idle);
    [[nodiscard]] memory_shelf& in_memory() noexcept { return memory_; }
    // While the route empties its source, which would lose them: makes dead letters of the messages that are not due in time.
    void give_up_late();
    // No message is left for which the route would have to go on.
    [[nodiscard]] bool is_empty() const noexcept;

    // A stop calls these in order, beginning when no flight is left.
    void wind_down();
    [[nodiscard]] bool is_writing() const noexcept;
    void give_up();
    [[nodiscard]] bool is_at_rest() const noexcept;

private:
    static constexpr std::size_t max_unstored = 4096;
    struct memory_report {
        std::size_t count = 0;
        std::size_t behind = 0;
        std::uint64_t due_at = 0;
        bool blocks_input = false;
        friend bool operator==(const memory_report&, const memory_report&) = default;
    };

    [[nodiscard]] shelf* owner_of(void* batch);
    [[nodiscard]] shelf* shelf_blocking(const batch_place& place, const message& subject, std::uint64_t key);
    [[nodiscard]] std::string extract_notes(const batch_place& place, const message& subject, std::uint32_t tries);
    void log_wait(const waiting_message& waiting, const message& subject, bool is_stored);
    [[nodiscard]] std::string describe_blockage() const;

    route_context& context_;
    const route_definition& route_ = context_.definition;
    ledger& book_;
    const bool source_redelivers_;
    held_batches held_;
    memory_shelf memory_{context_, held_, book_};
    std::unique_ptr<stored_shelf> stored_;  // null if the route has no store
    bool is_input_down_ = false;
    std::optional<std::uint64_t> last_attempts_ns_;  // of a route that empties its source
    memory_report reported_;
    std::uint64_t next_warning_ns_ = 0;
    std::uint64_t next_blocked_warning_ns_ = 0;
};

}  // namespace mqb::core
