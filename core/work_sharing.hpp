// Shares the messages of an expensive batch between a route and idle threads of its pool.
#pragma once

#include <boost/asio/any_io_executor.hpp>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>

namespace mqb::core {

// Any thread. Until it is called, steps use the processors of the affinity mask.
void set_allowed_cores(unsigned cores) noexcept;
// The threads that a step may use if the route already runs `copies` of it side by side. At least 1.
[[nodiscard]] unsigned threads_per_step(unsigned copies = 1) noexcept;

// One caller at a time. It works on the batch too, as worker 0, and waits only for ranges that a helper has begun: a busy pool slows
// it down but cannot block it. Nothing is allocated until a batch is shared.
class work_sharing {
public:
    using range_function = std::function<void(unsigned worker, std::uint32_t begin, std::uint32_t end)>;

    // With less work than this, waking a thread costs more CPU time than it saves wall time.
    static constexpr std::chrono::nanoseconds default_min_share = std::chrono::microseconds(150);

    // With a `min_share` of zero, every batch is shared.
    work_sharing(boost::asio::any_io_executor pool, unsigned max_workers, std::chrono::nanoseconds min_share = default_min_share);

    [[nodiscard]] unsigned max_workers() const noexcept { return max_workers_; }
    // The workers that so many messages keep busy, judging by the last batch. At least 1.
    [[nodiscard]] unsigned useful_workers(std::uint32_t count) const noexcept;
    // Covers [0, count) with calls of `work`, and rethrows what one of them threw. Each worker gets ascending ranges. If `workers`
    // is above 1, a worker of an earlier run may take part too.
    void run(std::uint32_t count, unsigned workers, const range_function& work);
    // For messages that the caller has processed without `run`.
    void record_cost(std::uint32_t count, std::chrono::nanoseconds elapsed) noexcept;

private:
    struct shared_batch;
    void invite_helpers(unsigned workers) noexcept;

    const boost::asio::any_io_executor pool_;
    const unsigned max_workers_;
    const std::chrono::nanoseconds min_share_;
    std::chrono::nanoseconds cost_per_message_{0};
    std::shared_ptr<shared_batch> batch_;  // also held by helpers, which may start after this object is gone
};

}  // namespace mqb::core
