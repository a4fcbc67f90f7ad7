// Gives the results of a stateless step in order, and computes them ahead on the threads that the host offers.
#pragma once

#include "payload/stateless_step.hpp"

#include <mqb/stateless.h>
#include <mqb/sdk/context.hpp>

#include <atomic>
#include <vector>

namespace mqb::payload {

// A window is a run of messages whose results are computed in one call of the host. Invariants:
// - The windows of a batch ascend and do not overlap, so every instance sees its messages in order. The first message with some kind
//   of warning is thus also the first for its helper, and reaches the primary.
// - Any result of a window may be missing. `take` then asks the primary.
// - No window starts until the primary has accepted a message, because some steps examine only their first.
// - Workers stop once a window holds `max_bytes_` of results.
// Threads: as a middleware.
class step_runner {
public:
    // Without a factory, every message stays as it is.
    step_runner(const sdk::context& context, step_factory factory);

    // `messages` must be valid during each `take` until the next call.
    void begin_batch(const mqb_list& messages) noexcept;
    // Not for a null payload or a marker. It throws what the primary throws. A message may be taken again after a rollback.
    [[nodiscard]] step_result take(std::uint32_t index);

private:
    struct helper {
        std::unique_ptr<stateless_step> step;
        bool has_warned = false;
    };

    [[nodiscard]] std::uint32_t end_of_window(std::uint32_t first) const noexcept;
    void compute_window(std::uint32_t first);
    void compute_range(std::uint32_t worker, std::uint32_t begin, std::uint32_t end) noexcept;
    void apply_helper(std::uint32_t worker, const mqb_message& message, std::optional<step_result>& slot);

    const sdk::host_ref host_;
    const step_factory factory_;
    const mqb_stateless* const table_;  // null: there is only the calling thread
    const std::uint64_t max_bytes_;
    std::unique_ptr<stateless_step> primary_;
    std::vector<std::unique_ptr<helper>> helpers_;  // by worker; null until that worker gets a range
    mqb_list messages_{};
    std::vector<std::optional<step_result>> window_;
    std::uint32_t window_begin_ = 0;
    std::uint32_t window_end_ = 0;
    std::atomic<std::uint64_t> window_bytes_{0};
    std::uint64_t taken_payload_bytes_ = 0;  // since the last window began; with the next, it predicts the size of results
    std::uint64_t taken_result_bytes_ = 0;
    bool has_accepted_ = false;
};

}  // namespace mqb::payload
