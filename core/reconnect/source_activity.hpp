// Tells a step that receives nothing whether its source is idle, unreachable, or delivering a backlog that earlier steps drop.
#pragma once

#include "core/call.hpp"
#include "core/source_lag.hpp"
#include "core/timers.hpp"

#include <optional>

namespace mqb::core {

// The source is caught up to a time once the route has taken everything that the source held then. A source that never falls silent
// proves that by its lag: it is measured once, and then counted down. Without a lag, a batch that is not full has to suffice.
//
// Times are in nanoseconds on the steady clock. Threads: the route's coroutine.
class source_activity {
public:
    static constexpr std::string_view control_name = "source.activity";

    explicit source_activity(const timers& clock) : clock_(clock) {}

    void on_receive() noexcept;
    void on_batch(const receive_call& result) noexcept;
    void on_failed_receive() noexcept;
    void on_connection(bool is_up) noexcept;
    void on_lag(const std::optional<source_lag>& lag) noexcept;

    // An outage continues for a while after the reconnection, because deliveries take time to resume; at most for `quiet_time`.
    [[nodiscard]] bool is_in_outage(std::uint64_t quiet_time) const noexcept;
    // A source that has been read in vain for `quiet_time` is caught up, whatever its lag.
    [[nodiscard]] bool is_caught_up(std::uint64_t time, std::uint64_t quiet_time) const noexcept;

private:
    struct backlog {
        std::uint64_t measured_at = 0;
        std::uint64_t remaining = 0;
        bool is_in_bytes = false;
    };

    [[nodiscard]] bool has_waited(std::uint64_t duration) const noexcept;
    void finish_backlog() noexcept;

    const timers& clock_;
    std::optional<std::uint64_t> waiting_since_;  // unset while the route works on a batch
    std::optional<std::uint64_t> down_since_;
    std::uint64_t recovered_at_ = 0;
    std::uint64_t recovery_time_ = 0;
    std::optional<backlog> backlog_;
    std::uint64_t caught_up_to_ = 0;
    bool was_batch_full_ = false;
};

}  // namespace mqb::core
