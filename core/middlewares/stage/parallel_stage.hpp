// Shares each expensive batch of a stateless stage between the route and idle threads of its pool.
#pragma once

#include "core/middlewares/stage/message_stage.hpp"

#include <boost/asio/any_io_executor.hpp>

#include <chrono>
#include <memory>
#include <string>
#include <vector>

namespace mqb::core {

// A batch is finished before begin_batch returns, so callers see the order and the results of a single instance. The route works on
// the batch too and waits only for chunks that a helper has begun: a busy pool slows it down but cannot block it.
class parallel_stage final : public message_stage {
public:
    // `instances`: one for the route and one for each helper. A batch is shared if it is expected to take longer than `threshold`.
    // Below the default, waking a helper costs more CPU time than it saves wall time.
    parallel_stage(std::vector<std::unique_ptr<message_stage>> instances, boost::asio::any_io_executor pool,
                   std::chrono::nanoseconds threshold = std::chrono::microseconds(300));

    void begin_batch(const message_list& all) override;
    staged apply(message& m, std::vector<counted_block>& made, std::string& why) override;
    void end_batch() noexcept override;
    [[nodiscard]] std::string take_warning() override;

    // One less than the processors that this process may use, and at most three.
    [[nodiscard]] static unsigned useful_helpers() noexcept;

private:
    struct shared_work;
    void invite_helpers() noexcept;
    void share(const message_list& all);

    const std::shared_ptr<shared_work> work_;  // also held by helpers, which may start after this stage is gone
    const boost::asio::any_io_executor pool_;
    const std::chrono::nanoseconds threshold_;
    std::chrono::nanoseconds cost_per_message_{0};
    std::chrono::steady_clock::time_point began_;
    std::uint32_t next_ = 0, count_ = 0;
    bool is_shared_ = false;
};

}  // namespace mqb::core
