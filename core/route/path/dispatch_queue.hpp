// Divides received batches into flights, and decides which flight a slot sends next.
#pragma once

#include "core/call_pool.hpp"
#include "core/publisher.hpp"
#include "core/route/path/flight.hpp"
#include "core/route/path/keyed_queue.hpp"
#include "core/route/path/send_plan.hpp"

#include <mqb/base/growing_window.hpp>

namespace mqb::core {

// A message is waiting -> taken -> released, or waiting -> dropped. It never waits again, because a retry keeps its flight.
//
// Invariants:
//   - The flights of a slot are taken in the order of receipt, except as keyed_queue allows.
//   - A slot takes no flight beyond its window. `taken_` is the sum of the slots' `busy`.
//   - Each batch is freed once, when none of its messages is waiting or taken.
class dispatch_queue {
public:
    // `entries` has the publisher of each slot.
    dispatch_queue(const route_definition& route, const send_plan& plan, consumer& source, const std::vector<publisher*>& entries);

    void add(void* batch, const message_list& messages, std::uint64_t received_ns);
    // One batch is read ahead of what can be sent at once.
    [[nodiscard]] bool wants_more() const noexcept;

    [[nodiscard]] std::deque<route_slot>& slots() noexcept { return slots_; }
    // The slot has taken `begun` flights in this round. `settling` settlements wait in middlewares, and keep their place in the window.
    [[nodiscard]] bool has_room(const route_slot& slot, std::uint32_t begun, std::size_t settling) const noexcept;
    // Null if nothing waits for this slot.
    [[nodiscard]] flight* take(route_slot& slot);
    // A send has completed. Needs a plan with a window ceiling.
    void resize_window(bool has_delivered, std::chrono::nanoseconds round_trip, std::chrono::nanoseconds now);
    // A slot that joins its sends takes nothing more until this flight has ended, because that would overtake its retry.
    static void note_first_failure(const flight& failed) noexcept { ++failed.slot->failed; }
    // The input has the flight's `entries`, so the next messages of their keys may go.
    void note_settled(const flight& settled);
    // The same for its `departed` messages.
    void note_departures(const flight& part);
    void release(flight& ended);
    // Returns whether that has ended a flight with unsettled messages.
    bool drop_waiting();

    // The value of order_by for a message of the flight's batch.
    [[nodiscard]] std::uint64_t key_of(const flight& part, std::uint32_t index) const;
    [[nodiscard]] std::uint32_t taken() const noexcept { return taken_; }
    [[nodiscard]] bool is_empty() const noexcept { return waiting_ == 0 && taken_ == 0; }
    // Includes flights that are waiting or done.
    [[nodiscard]] const call_pool<flight>& flights() const noexcept { return flights_; }

private:
    flight& new_flight(void* batch, const message_list& messages, std::uint64_t received_ns);
    void divide_by_slot(void* batch, const message_list& messages, std::uint64_t received_ns);
    void divide_singly(void* batch, const message_list& messages, std::uint64_t received_ns);
    void enqueue(flight& added, std::deque<flight*>& queue);
    [[nodiscard]] flight* take_by_key(const route_slot& slot);
    void recycle(flight& ended);

    const route_definition& route_;
    const send_plan plan_;
    consumer& source_;
    call_pool<flight> flights_;
    std::deque<route_slot> slots_;
    std::deque<flight*> for_any_slot_;
    std::optional<keyed_queue> keyed_;  // replaces the queues in the mode `one_by_one`
    base::growing_window growth_;
    std::uint32_t window_;
    std::uint32_t waiting_ = 0;  // flights, or messages in `keyed_`
    std::uint32_t taken_ = 0;
    std::uint64_t next_sequence_ = 0;
};

}  // namespace mqb::core
