// Copies what a child prints into the host's log, within limits.
#pragma once

#include <mqb/sdk/host.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <thread>

namespace mqb::command {

// Its own thread reads, so that a child never waits for its log. Until finish() returns, only that thread uses the members.
class process_log {
public:
    // `printed` must not block. `group` is killed if it floods the log, so its leader must not be reaped before finish().
    process_log(sdk::host_ref host, std::string name, sdk::unique_fd printed, pid_t group);
    ~process_log() { finish(); }

    // Logs what is left in the pipe.
    void finish() noexcept;
    const std::string& last_line() const noexcept { return last_line_; }
    bool is_flooded() const noexcept { return period_bytes_ > flood_bytes; }

private:
    static constexpr std::chrono::seconds period{10};
    static constexpr std::size_t max_lines = 500, flood_bytes = 16 << 20;  // in one period
    static constexpr std::size_t max_line_bytes = 2000;

    void run() noexcept;
    void add(std::string_view text);
    void end_line();

    const sdk::host_ref host_;
    const std::string name_;
    const pid_t group_;
    sdk::unique_fd printed_, finish_event_;
    std::string line_, last_line_;
    std::chrono::steady_clock::time_point period_end_;
    std::size_t period_lines_ = 0, period_bytes_ = 0;
    std::thread thread_;
};

}  // namespace mqb::command
