// Runs blocking calls in order on one thread, which starts with the first, and their continuations on the supervisor's thread.
#pragma once

#include "host/server/state/wait_for_idle.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>

#include <optional>

namespace mqb::host {

class background_calls {
public:
    explicit background_calls(boost::asio::io_context& control) : control_(&control) {}

    template <class Call, class Continuation>
    void run(Call call, Continuation then) {
        if (!thread_) thread_.emplace();
        thread_->post([this, call, then] {
            auto outcome = call();
            const std::lock_guard lock{mutex_};
            if (control_ != nullptr) boost::asio::post(*control_, [then, returned = std::move(outcome)] { then(returned); });
        });
    }

    // Makes a last call, if there has been another. If this returns false, a call still blocks and the owner must be leaked.
    [[nodiscard]] bool finish(std::function<void()> last) {
        if (!thread_) return true;
        thread_->post(std::move(last));
        const bool is_idle = wait_for_idle(*thread_);
        const std::lock_guard lock{mutex_};
        control_ = nullptr;
        return is_idle;
    }

private:
    std::mutex mutex_;  // guards control_
    boost::asio::io_context* control_;
    std::optional<state::task_thread> thread_;
};

}  // namespace mqb::host
