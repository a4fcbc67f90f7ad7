// Runs a route in a child process, and starts another after a crash, a hang or a breach of its memory limit.
#pragma once

#include "host/config/plan.hpp"
#include "host/server/isolation/child_process.hpp"
#include "host/server/isolation/wire.hpp"
#include "host/server/routes/route_run.hpp"

#include <boost/asio/steady_timer.hpp>

#include <filesystem>

namespace mqb::host {

// What is known about the current process of an isolated route.
struct child_attempt {
    std::shared_ptr<child_process> process;
    child_status status;
    std::optional<child_command> sent;
    route_metrics counted;  // what has been added to the host's metrics
    std::string killed_for;
    std::chrono::steady_clock::duration silent{0}, blocked{0}, stalled{0}, stopping{0};
    std::uint64_t activity = 0;
    bool is_closed = false;
};

class isolated_run final : public route_run {
public:
    // With `replay`, it replays the dead letters of the route instead, and fails at the first crash.
    isolated_run(boost::asio::io_context& control, const config::planned_route& route, const std::optional<replay_order>& replay,
                 const std::filesystem::path& state_directory, std::shared_ptr<route_monitor> monitor, core::logger& log);

    void start(std::function<void()> on_ended) override;
    void stop() override;
    void pause() override;
    void resume() override;
    void ask_lag(std::function<void()> told) override;
    void control_input(std::string name, std::string request, core::control_callback done) override;
    [[nodiscard]] core::route_snapshot snapshot() const override;
    void complete(route_report& report) const override;
    [[nodiscard]] std::uint64_t resident_bytes() const override { return current_ ? current_->process->resident_bytes() : 0; }

private:
    using clock = std::chrono::steady_clock;

    void spawn();
    void schedule(clock::duration after);
    void tick();
    void on_line(std::string_view line);
    void send_command();
    void ignore_stale_pause();
    void collect_metrics();
    [[nodiscard]] std::string breach(clock::duration elapsed);
    void on_exit(const std::string& how);
    void on_crash(const std::string& cause, bool has_progressed);
    void rest(core::route_state state, std::string cause);
    void answer_lags();
    void complete_control(const core::control_outcome& outcome);

    boost::asio::io_context& control_;
    const std::string name_;
    const bool redelivers_;
    const bool finds_suspects_;  // not with a join, whose groups would time out while their members are held back
    const std::shared_ptr<route_monitor> monitor_;
    core::logger& log_;
    child_order order_;        // its command is the current one
    std::vector<int> copies_;  // the host's descriptors of the plugins in the order
    boost::asio::steady_timer timer_;
    const std::shared_ptr<char> alive_ = std::make_shared<char>();
    const clock::time_point started_at_ = clock::now();
    clock::time_point ticked_, resumed_at_;
    bool has_connected_ = false;
    std::optional<child_attempt> current_;
    core::route_snapshot earlier_;  // the counters of processes that have ended, and the state while there is none
    std::uint64_t returned_by_crashes_ = 0, skipped_ = 0, most_settled_ = 0;
    unsigned crashes_in_a_row_ = 0;
    crash_history history_;
    std::vector<std::function<void()>> lag_waiters_;
    core::control_callback control_requester_;
    std::function<void()> on_ended_;
};

}  // namespace mqb::host
