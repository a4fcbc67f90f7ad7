// Runs requests to a step's child on a thread, because a middleware may not block.
#pragma once

#include "supervisor.hpp"

#include <mqb/base/step_judge.hpp>
#include <mqb/sdk/timer.hpp>

#include <atomic>
#include <mutex>
#include <thread>

namespace mqb::command {

// States: idle -> start() -> busy -> finished -> take() -> idle. While busy, the thread owns the supervisor and the report.
// It works on copies of the messages, so their batch can be freed at any time.
// It sets a timer of the host only between await() and ignore(), which is never during the instance's free.
class errand {
public:
    struct report {
        std::vector<result> results;  // of the first messages, also beside a failure
        sdk::status answer = sdk::status::done;
        std::string error;
    };

    // `on_finished` runs as an event of the middleware.
    errand(const sdk::context& context, const config& settings, std::function<void()> on_finished);
    ~errand();

    bool is_idle() const noexcept { return is_idle_; }
    // Starts the child if necessary, and sends it the first of the messages, if there are any. For the other parameters,
    // see supervisor::exchange.
    void start(std::span<const mqb_message> messages, std::size_t count, bool may_be_last);
    // Asks for `on_finished`. False: it has finished already.
    bool await();
    void ignore();
    // Makes it finish soon, which can cost the child its life.
    void interrupt() noexcept { is_stopping_ = true; }
    report take();
    // While it is idle: a later errand reuses this result of the message.
    void keep_result(const mqb_message& message, result made) { supervisor_.keep_result(message, std::move(made)); }

private:
    void run();
    void find_witness(std::span<const mqb_message> later);
    void gather_results();
    void judge(const mqb_message& message, result& made);

    const sdk::host_ref host_;
    const std::function<void()> on_finished_;
    const std::uint64_t max_bytes_;
    const bool reports_each_failure_;  // a caller, `on_error: pass` or a simulation does not wait for the end of an outage
    base::step_judge judge_;
    std::size_t witness_count_ = 0;
    const bool is_simulated_ = is_simulation();
    bool is_idle_ = true;
    std::atomic<bool> is_stopping_ = false;
    supervisor supervisor_;
    message_copies batch_;
    std::size_t count_ = 0;  // of its messages that need a result
    bool may_be_last_ = false;
    report report_;
    std::thread thread_;

    std::mutex mutex_;  // for the rest
    sdk::timer bell_;
    bool is_finished_ = false;
    bool is_awaited_ = false;
    bool is_ringing_ = false;
};

}  // namespace mqb::command
