// Takes each flight from the dispatch queue through its sends and settlements to its end.
#pragma once

#include "core/route/chain/route_chain.hpp"
#include "core/route/path/dispatch_queue.hpp"
#include "core/route/path/flusher.hpp"
#include "core/route/path/send_review.hpp"
#include "core/route/workers/leaf_gate.hpp"

namespace mqb::core {

// A flight goes sending -> settling -> done. If it has messages to send again, it goes on to pausing and sending instead, and it skips
// settling if it has nothing to settle.
//
// Invariants:
//   - A taken flight has one send, settlement or timer in flight, or it waits in `order_`, or it is the recalled one and is held.
//   - A message is settled at most once, and only after its send has completed.
//   - A hurrying route retries nothing. The flight ends, and the ledger returns its unsettled messages to the source.
class flight_sender {
public:
    // `source` is the top of `input`. `gate` is null without workers. If there is a `room`, it is also `source`. `flushes` has a target for each slot.
    flight_sender(route_context& context, route_health& health, const send_plan& plan, dispatch_queue& queue, flusher& flushes,
                  const input_chain& input, consumer& source, leaf_gate* gate, waiting_room* room = nullptr);

    // Starts every send that is allowed now, retries first. Returns whether there was any.
    bool send_ready();
    // Some inputs know only at a stop whether they would redeliver.
    void note_stop();
    void cancel_sends();
    void cancel_backoffs();

    // For a skip: cancels the send or the backoff of a flight, and holds the flight with its outcomes when it has returned.
    void recall(flight& target);
    // The recalled flight, once it is held.
    [[nodiscard]] const flight* held() const noexcept { return held_answer_ ? recalled_ : nullptr; }
    // Ends the recall. If the flight is held, this message of its batch is rejected, and the others go on without using an attempt.
    void release(std::optional<std::uint32_t> skipped = {});

    [[nodiscard]] std::uint32_t sending() const noexcept { return order_.sending(); }
    [[nodiscard]] bool is_settling() const;
    [[nodiscard]] ledger& ledger_of(const flight& one) const { return review_.ledger_of(one); }

private:
    [[nodiscard]] bool may_send() { return order_.may_send() && !shutdown_.has_failed() && (serial_sends_ == 0 || sending() == 0); }
    void drop_forbidden();
    void adopt(flight& fresh);
    [[nodiscard]] bool knows_keys() const noexcept;
    void leave_behind_keys(flight& next);
    void send(flight& next);
    void on_sent(flight& sent, status answer);
    void hold(status answer);
    void extend_stop();
    void settle(flight& sent, list<const settle_entry> entries);
    void on_settled(flight& settled, status answer);
    void retry_or_end(flight& settled);
    void on_backoff_ended(flight& failed);
    void end(flight& ended);

    route_context& context_;
    route_shutdown& shutdown_ = context_.shutdown;
    route_health& health_;
    const send_plan plan_;
    dispatch_queue& queue_;
    flusher& flushes_;
    const input_chain& input_;
    consumer& source_;
    leaf_gate* const gate_;
    waiting_room* const room_;
    retry_order order_{plan_.pipelines_in_order};
    send_review review_{context_, health_, plan_, order_, *input_.book, room_, queue_.flights()};
    plain_acks acks_;
    // A message that leaves an ordered send brings back all sends behind it. More are likely to, so this many go one at a time.
    std::uint32_t serial_sends_ = 0;
    flight* recalled_ = nullptr;
    std::optional<status> held_answer_;  // of its send, while it is held
};

}  // namespace mqb::core
