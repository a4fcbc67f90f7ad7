// Carries an operator's requests to a route: stop, pause, the source's lag, a control for the input, and a skip.
#pragma once

#include "core/consumer.hpp"
#include "core/mailbox.hpp"
#include "core/route.hpp"
#include "core/route/route_shutdown.hpp"

#include <atomic>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace mqb::core {

// Invariants:
//   - A stop is never withdrawn. Of pause and resume, the last one counts.
//   - Every callback is called once, without the mutex. Before `open` and after `close`, that happens at once.
//     `open_for_lag` admits lag requests earlier.
//   - At most one lag request is in flight at the input, and its answer serves all who have asked meanwhile.
//   - At most one control is in flight. It belongs to the route's coroutine while `control_requester_` is set.
//
// Threads: the first group of functions may be called from any thread, the second only by the route's coroutine.
class operator_requests {
public:
    operator_requests(mailbox& box, const route_shutdown& shutdown);
    operator_requests(const operator_requests&) = delete;
    operator_requests& operator=(const operator_requests&) = delete;

    void stop();
    void set_paused(bool is_paused);
    void ask_lag(std::function<void()> done);
    void control_input(std::string name, std::string request, control_callback done);
    [[nodiscard]] std::optional<source_lag> lag() const;

    [[nodiscard]] bool wants_stop() const noexcept { return wants_stop_; }
    [[nodiscard]] bool wants_pause() const noexcept { return wants_pause_.load(std::memory_order_relaxed); }
    [[nodiscard]] bool has_operator_paused() const noexcept { return has_operator_paused_; }
    // The route stops or pauses by itself. The second returns whether a pause was already wanted.
    void note_own_stop() noexcept { wants_stop_ = true; }
    [[nodiscard]] bool note_own_pause() noexcept { return wants_pause_.exchange(true); }
    void end_own_pause() noexcept {
        wants_pause_ = false;
        if (has_operator_paused_) wants_pause_ = true;
    }
    void open();
    void open_for_lag();
    // Undoes that, and answers all who wait.
    void close_for_lag();
    [[nodiscard]] bool is_lag_due() const noexcept { return is_lag_due_; }
    // Asks for the lag without a requester. The last answer stays until the next one.
    void refresh_lag() noexcept { is_lag_due_ = true; }
    // It gets `skip_control` instead of the input, and completes it as an input would.
    void set_skip_handler(std::function<status(control_call&)> handler) { skip_handler_ = std::move(handler); }
    // Starts the calls that are due.
    void serve(consumer& input) {
        if (is_lag_due_.exchange(false)) start_lag(input);
        if (is_control_due_.exchange(false) && !shutdown_.is_stopping()) start_control(input);
    }
    // Answers all who still wait. The route must be stopping.
    void close();

private:
    struct wake_up : mail {
        std::atomic<bool> is_posted{false};
    };
    struct input_call : control_call {
        operator_requests* owner = nullptr;
    };

    void wake();
    void start_lag(consumer& input);
    void on_lag(status answer);
    void complete_lag(std::optional<source_lag> lag);
    void start_control(consumer& input);
    void on_control(status answer);
    void complete_control(const control_outcome& outcome);

    mailbox& box_;
    const route_shutdown& shutdown_;
    wake_up wake_up_;
    std::atomic<bool> wants_stop_{false};
    std::atomic<bool> wants_pause_{false};
    std::atomic<bool> has_operator_paused_{false};
    std::atomic<bool> is_lag_due_{false};
    std::atomic<bool> is_control_due_{false};
    input_call lag_call_;
    bool is_lag_pending_ = false;
    input_call control_call_;
    std::function<status(control_call&)> skip_handler_;

    mutable std::mutex mutex_;  // guards what follows
    bool is_open_ = false;
    bool is_open_for_lag_ = false;
    std::optional<source_lag> lag_;
    std::vector<std::function<void()>> lag_requesters_;
    control_callback control_requester_;
};

}  // namespace mqb::core
