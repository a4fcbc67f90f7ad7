// The state of a route and its causes, as other threads see them.
#pragma once

#include "core/route.hpp"

#include <chrono>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::core {

// Invariants:
//   - A final state never changes.
//   - Once a failure is recorded, a change of state keeps its cause.
//
// Threads: any. Every function holds the mutex throughout, and none calls back. The route never acts on what it records here.
class route_status {
public:
    void note_start();
    void set_state(route_state state, std::string cause, cause_code code = cause_code::other);
    // The state becomes `failed` only when the route has ended.
    void set_failure(std::string cause, bool needs_operator, cause_code code);
    // The host gives up on the route, which is failed from now on.
    void abandon(std::string cause);
    // The route has left a call behind in a plugin.
    void note_abandoned_call();

    // For both, an empty cause ends the condition.
    void set_blocked(std::string cause);
    void set_trouble(std::string cause);
    // `obstacle` says that they keep the input from being read, or is empty.
    void set_waiting(memory_waits waits, std::string obstacle);
    void set_stall(std::optional<route_stall> stall);
    void set_next_try(std::uint64_t steady_ns);
    void set_quiet(bool is_quiet);
    void set_connected(bool has_connected);
    void add_created(std::vector<std::string> resources);
    void add_count(std::string_view name, std::int64_t delta);

    [[nodiscard]] route_state current_state() const;
    [[nodiscard]] std::optional<std::string> failure_cause() const;
    [[nodiscard]] bool has_count(std::string_view name) const;
    // Reads the counters under the mutex, so that they match the state. Leaves the lag and the limits empty.
    [[nodiscard]] route_snapshot snapshot(const ledger_counters& counters, const counter& bytes_in_flight, const timers& clock) const;

private:
    [[nodiscard]] const std::string& foremost_cause() const;
    [[nodiscard]] std::optional<route_stall> current_stall() const;

    mutable std::mutex mutex_;  // guards everything
    route_state state_ = route_state::starting;
    std::chrono::system_clock::time_point since_ = std::chrono::system_clock::now();
    std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
    std::optional<std::chrono::steady_clock::time_point> ended_;
    std::string cause_;
    cause_code code_ = cause_code::other;  // of `cause_`
    std::string blocked_;
    std::string trouble_;  // why messages come back from the output, until some are through
    memory_waits waits_;
    std::string waiting_obstacle_;
    std::optional<route_stall> stall_;
    std::uint64_t next_try_ns_ = 0;  // as in connection
    bool has_failure_ = false;
    bool needs_operator_ = false;
    bool is_abandoned_ = false;
    bool is_quiet_ = false;
    bool has_connected_ = false;
    std::vector<std::string> created_;
    named_counts counts_;
};

}  // namespace mqb::core
