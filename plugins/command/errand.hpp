// Runs one request to a step's child on a thread, because a middleware may not block.
#pragma once

#include "supervisor.hpp"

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
        std::vector<result> results;
        sdk::status answer = sdk::status::done;
        std::string error;
    };

    // `on_finished` runs as an event of the middleware.
    errand(const sdk::context& context, const config& settings, std::function<void()> on_finished);
    ~errand();

    bool is_idle() const noexcept { return !thread_.joinable(); }
    // Starts the child if necessary, and sends it the first of the messages, if there are any.
    void start(std::span<const mqb_message> messages);
    // Asks for `on_finished`. False: it has finished already.
    bool await();
    void ignore();
    report take();

private:
    void run();

    const sdk::host_ref host_;
    const std::function<void()> on_finished_;
    std::atomic<bool> is_stopping_ = false;
    supervisor supervisor_;
    std::vector<mqb_message> batch_;
    std::string bytes_;  // of the batch
    report report_;
    std::thread thread_;

    std::mutex mutex_;  // for the rest
    sdk::timer bell_;
    bool is_finished_ = false;
    bool is_awaited_ = false;
    bool is_ringing_ = false;
};

}  // namespace mqb::command
