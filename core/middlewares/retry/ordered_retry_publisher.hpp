// ordered_retry_publisher: sends again what was refused for now, in its place: what was started later waits behind it.
#pragma once

#include "core/call_pool.hpp"
#include "core/callbacks.hpp"
#include "core/chain_links.hpp"
#include "core/middlewares/retry/retry_send.hpp"
#include "core/passing.hpp"
#include "core/timers.hpp"

#include <deque>
#include <memory>
#include <optional>
#include <vector>

namespace mqb::core {

// Over a publisher that promises ordered_retry, and promises it too. As soon as a message has failed nothing is started; when
// everything in flight has come back, and after the pause, all that is left goes again in the order in which it was started. When
// a message is given up or handed over, everything behind it, in whatever lane, goes back to the caller unsent. Used by one route.
class ordered_retry_publisher final : public passing_publisher, private pausing {
public:
    // links: of the chain; may be null.
    ordered_retry_publisher(publisher& inner, const retry_policy& policy, mailbox& box, timers& clock, chain_links* links = nullptr,
                            std::unique_ptr<retry_handover> handover = {});

    status send(send_call& c) override;
    void cancel(call& c) override;

private:
    struct one_send : retry_send {
        ordered_retry_publisher* self = nullptr;
    };
    one_send& take(send_call& c);
    status start(one_send& s);
    // True: the caller gets the answer; false: the send is held.
    bool ended(one_send& s, status answer);
    void hold(one_send& s);
    void gather_if_idle();
    void gather();
    [[nodiscard]] std::optional<std::uint64_t> take_free_pause();
    void go_on();
    void send_held();
    void give_back_held();
    void finish(one_send& s, status answer);
    void recycle(one_send& s);
    void end_pauses() override;
    [[nodiscard]] bool is_some_cancelled() const noexcept;

    const retry_policy policy_;
    mailbox& box_;
    timers& clock_;
    jitter_source jitter_{true};
    posted_callback gather_{box_, [this] { gather(); }};
    callback_timer pause_{clock_, [this] { go_on(); }};
    bool resending_ = false;
    chain_links* links_;
    const std::unique_ptr<retry_handover> handover_;  // may be null
    const one_send* cut_ = nullptr;                   // in flight without some of its messages, which nothing may overtake
    bool hurries_ = false;                            // no more pauses
    std::uint32_t in_flight_ = 0;                     // sends with messages
    std::uint64_t free_pause_ns_ = 0;                 // see take_free_pause; 0: there is none
    std::uint64_t next_ = 0;
    std::deque<one_send*> held_;  // in the order in which they were started
    call_pool<one_send> sends_;
    chain_member<pausing> membership_{links_, *this};
};

}  // namespace mqb::core
