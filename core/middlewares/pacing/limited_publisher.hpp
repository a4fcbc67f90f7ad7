// An output that passes each send on in parts, as a rate limit allows.
#pragma once

#include "core/call_pool.hpp"
#include "core/callbacks.hpp"
#include "core/chain_links.hpp"
#include "core/middlewares/pacing/rate_limit.hpp"
#include "core/passing.hpp"
#include "core/timers.hpp"

#include <list>
#include <memory>

namespace mqb::core {

// A send waits until its last part has started or its rest is abandoned, and completes once no part of it is in flight either.
//
// Invariants:
//   - Parts start in the order of their messages. A flush keeps its place in that order, and needs no grant.
//   - An abandoned message keeps the outcome `unsent`.
//   - With `keeps_retry_order`, no message starts behind a failure of which the caller does not know yet.
//   - While a send waits, the timer is pending or a part is in flight.
class limited_publisher final : public passing_publisher, private pausing {
public:
    struct settings {
        bool keeps_retry_order = false;
        std::size_t max_parts = 1;  // in flight, unless the caller has more sends than that
        // How long a stop keeps the rate before it abandons the rest. None: the source cannot redeliver, so a stop lifts the limit.
        std::optional<std::uint64_t> stop_grace_ns = {};
    };

    limited_publisher(publisher& inner, std::shared_ptr<rate_limit> limit, settings chosen, timers& clock, chain_links* links);
    limited_publisher(const limited_publisher&) = delete;
    limited_publisher& operator=(const limited_publisher&) = delete;

    status send(send_call& request) override;
    void cancel(call& request) override;
    status close(call& request) override;
    void listen(event_sink* sink) override { events_ = sink; }

private:
    struct open_send {
        send_call* request = nullptr;
        std::uint64_t arrived_at = 0;
        std::uint32_t started = 0;  // messages
        std::size_t parts = 0;      // in flight
        bool is_waiting = true;
        bool blocks_later = false;
        status result = status::ok;

        [[nodiscard]] bool is_finished() const noexcept { return !is_waiting && parts == 0; }
        void abandon(status reason) noexcept;
    };
    struct send_part : send_call {
        limited_publisher* owner = nullptr;
        open_send* whole = nullptr;  // null unless in flight
        std::uint32_t offset = 0;
    };

    void on_timer();
    void advance();
    [[nodiscard]] bool may_complete(const open_send& whole) const noexcept;
    // False: the send has to wait.
    [[nodiscard]] bool release(open_send& whole);
    [[nodiscard]] bool has_room_for(const open_send& whole) const;
    [[nodiscard]] std::uint64_t next_part_due(const open_send& whole, std::uint64_t now);
    void start_part(open_send& whole, std::uint32_t count);
    void finish_part(send_part& part, status result);
    void block_behind(open_send& failed);
    void report_returns();
    void wake_at(std::uint64_t time);
    void end_paces() override;

    const std::shared_ptr<rate_limit> limit_;
    const settings settings_;
    timers& clock_;
    event_sink* events_ = nullptr;
    std::list<open_send> sends_;
    call_pool<send_part> parts_;
    std::size_t parts_in_flight_ = 0;
    rate_limit::grant grant_;  // reserved and not yet used
    bool is_unlimited_ = false;
    std::optional<std::uint64_t> stop_deadline_;
    std::uint32_t unreported_returns_ = 0;
    bool has_failed_in_stop_ = false;
    callback_timer timer_{clock_, [this] { on_timer(); }};
    call* closing_ = nullptr;
    chain_member<pausing> membership_;
};

}  // namespace mqb::core
