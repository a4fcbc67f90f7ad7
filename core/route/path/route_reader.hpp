// Decides when a route receives its next batch, and when its input has ended.
#pragma once

#include "core/route/chain/route_chain.hpp"
#include "core/route/controls/route_tasks.hpp"
#include "core/route/path/dispatch_queue.hpp"

namespace mqb::core {

class waiting_room;

// The input is in one of three states:
//
//   open          More may come.
//   provisional   It has reported its end, but an unsettled message may still return, or a task wants another pass. It is asked again
//                 when neither holds. A batch makes it open again.
//   ended         Nothing more comes from the source. The ledger's retries and the messages in middlewares are still read.
//
// Invariants:
//   - At most one receive is in flight, and every batch goes to the dispatch queue.
//   - A drain ends only on a receive that began with nothing unsettled, and during which nothing was received.
//   - A stopping route reads only what a middleware would lose, and a paused one only what its steps have read ahead.
class route_reader {
public:
    // `source` is the top of `input`.
    route_reader(route_context& context, const route_health& health, route_tasks& tasks, dispatch_queue& queue, const input_chain& input,
                 consumer& source, waiting_room* room = nullptr);

    // Starts a receive if one is due. Returns whether it has completed at once.
    bool read();
    // Passes a batch of due messages from the waiting room to the queue. Returns whether there was one.
    bool read_due();
    [[nodiscard]] bool may_read() const noexcept;
    // Tells an in-process source to accept nothing more, so that it can be read to its end.
    void announce_stop();
    // Cancels the receive and the delay before the next one. Both still end through the mailbox.
    void interrupt();
    void cancel_delay() { delay_.cancel(); }

    [[nodiscard]] bool is_receiving() const noexcept { return receive_.is_pending; }
    [[nodiscard]] bool is_waiting() const noexcept { return receive_.is_pending || delay_.is_pending(); }
    [[nodiscard]] bool has_ended() const noexcept { return state_ == input_state::ended; }
    // Of the receives since the last batch.
    [[nodiscard]] const setback& last_failure() const noexcept { return last_failure_; }
    // No batch is expected soon, so an output should not wait for more messages.
    [[nodiscard]] bool expects_no_batch() const noexcept;

private:
    enum class input_state : std::uint8_t { open, provisional, ended };
    struct own_receive : receive_call {
        route_reader* owner = nullptr;
        bool is_pending = false;
        bool began_in_stop = false;
        bool began_settled = false;         // nothing was unsettled
        std::uint64_t received_before = 0;  // messages of the whole run
    };

    [[nodiscard]] bool is_all_settled() const noexcept { return queue_.is_empty() && ledger_.is_empty(); }
    [[nodiscard]] std::uint64_t byte_share() const noexcept;
    [[nodiscard]] std::uint64_t max_bytes(std::uint64_t share) const noexcept;
    void on_received(status answer);
    void on_end();
    void back_off(status answer);

    route_context& context_;
    const route_definition& route_ = context_.definition;
    const route_health& health_;
    route_tasks& tasks_;
    dispatch_queue& queue_;
    ledger& ledger_;
    consumer& source_;
    waiting_room* const room_;  // may be null
    const bool has_middlewares_;
    input_state state_ = input_state::open;
    own_receive receive_;
    callback_timer delay_{*context_.clock};  // until the input is asked again
    setback last_failure_{wait_reason::step, route_.input.path};
    control_call stop_notice_;
};

}  // namespace mqb::core
