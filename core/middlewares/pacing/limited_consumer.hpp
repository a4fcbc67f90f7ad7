// An input that asks its source only for as many messages as a rate limit allows.
#pragma once

#include "core/callbacks.hpp"
#include "core/chain_links.hpp"
#include "core/middlewares/pacing/rate_limit.hpp"
#include "core/passing.hpp"
#include "core/timers.hpp"

#include <memory>

namespace mqb::core {

// It waits before it reads, so it holds no message that a stop, a pause or a rebalance would have to release. A stopping route reads
// only what it would otherwise lose, and that is not limited.
class limited_consumer final : public passing_consumer, private pausing {
public:
    limited_consumer(consumer& inner, std::shared_ptr<rate_limit> limit, timers& clock, chain_links* links);
    limited_consumer(const limited_consumer&) = delete;
    limited_consumer& operator=(const limited_consumer&) = delete;

    status receive(receive_call& request) override;
    void cancel(call& request) override;

private:
    struct inner_receive : receive_call {
        limited_consumer* owner = nullptr;
        std::uint64_t started_at = 0;
    };

    status read_when_due();
    void on_timer();
    void take_result();
    void complete(status result);
    void end_paces() override;

    const std::shared_ptr<rate_limit> limit_;
    timers& clock_;
    receive_call* request_ = nullptr;
    bool is_cancelled_ = false;
    bool is_unlimited_ = false;
    std::optional<std::uint64_t> backlog_since_;  // set while the source fills each read promptly
    inner_receive read_;
    callback_timer timer_{clock_, [this] { on_timer(); }};
    chain_member<pausing> membership_;
};

}  // namespace mqb::core
