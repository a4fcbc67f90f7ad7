// timeout_publisher: gives up on sends that take too long.
#pragma once

#include "core/call_pool.hpp"
#include "core/callbacks.hpp"
#include "core/mailbox.hpp"
#include "core/middlewares/stage/stage_log.hpp"
#include "core/middlewares/timed_send.hpp"
#include "core/passing.hpp"
#include "core/timers.hpp"

#include <cstdint>
#include <deque>
#include <vector>

namespace mqb::core {

// Over a publisher; used by one route. A send that is not answered in time is cancelled below and answered here: its messages have
// failed for now and may have arrived. What the inner side still says of it is counted and dropped; until then its messages are held.
// The inner side never has more sends, late ones among them, than the caller has had open at once: the next ones wait for its answer, as
// long as their own time lasts.
class timeout_publisher final : public passing_publisher {
public:
    // takes_several: the inner side promises concurrent or ordered_retry.
    timeout_publisher(publisher& inner, std::uint64_t limit_ns, bool takes_several, mailbox& box, timers& clock, stage_log log);

    status send(send_call& c) override;
    void cancel(call& c) override;
    // Pending while something that was given up on has not been answered.
    status close(call& c) override;
    void listen(event_sink* sink) override { sink_ = sink; }
    // Sends that were answered too late.
    [[nodiscard]] std::uint64_t answered_late() const noexcept { return answered_late_; }

private:
    struct one_send : timed_send {
        timeout_publisher* self = nullptr;
    };
    one_send& take(send_call& c);
    [[nodiscard]] bool may_start() const noexcept;
    status start(one_send& s);
    void ended(one_send& s, status answer);
    void came_late(one_send& s);
    void finish(one_send& s, status answer);
    void recycle(one_send& s);
    void watch();
    void on_timer();
    void give_up_on_what_is_due();
    void give_up(one_send& s);
    void take_turn();
    void start_held();
    void end_close();

    const std::uint64_t limit_ns_;
    const bool takes_several_;
    mailbox& box_;
    timers& clock_;
    stage_log log_;
    event_sink* sink_ = nullptr;
    callback_timer watch_{clock_, [this] { on_timer(); }};
    posted_callback turn_{box_, [this] { take_turn(); }};
    call_pool<one_send> sends_;
    std::deque<one_send*> in_time_;  // in the order of their ends; empty sends, which have none, are not among them
    std::deque<one_send*> held_;     // not started yet
    std::size_t below_ = 0;          // the inner side has them
    std::size_t late_ = 0;           // and of those the caller has had an answer
    std::size_t most_open_ = 0;      // that the caller has had at once
    std::uint64_t answered_late_ = 0;
    call* closing_ = nullptr;
};

}  // namespace mqb::core
