// The one definition of a route's health, which the status, `top`, the metrics and the live page show.
#pragma once

#include "host/server/health/failure_share.hpp"
#include "host/server/routes/report.hpp"

#include <optional>

namespace mqb::host {

// Durations are measured with `steady`, and `wall` dates a verdict.
struct health_time {
    std::chrono::steady_clock::time_point steady;
    std::chrono::system_clock::time_point wall;
};

// Follows one route through periodic samples of its report. Only a sample changes the tracker, so a verdict does not depend on who else
// has asked for one.
class health_tracker {
public:
    void sample(const route_report& route, health_time now);
    // The messages of the route that wait in the store, and the error of the next one.
    void note_stored(std::uint64_t count, std::string error);

    // What follows from the route's state is taken from `route`, and what follows from its counters from the samples.
    [[nodiscard]] health_verdict verdict(const route_report& route, health_time now) const;

private:
    // How long a condition has held in every sample.
    class streak {
    public:
        void note(bool holds, health_time now);
        [[nodiscard]] bool has_lasted(std::chrono::seconds length, health_time now) const;
        [[nodiscard]] bool holds() const noexcept { return began_.has_value(); }

    private:
        std::optional<std::chrono::steady_clock::time_point> began_;
    };

    // Each of these leaves `since` empty if only the samples can tell it.
    [[nodiscard]] health_verdict judge(const route_report& route, health_time now) const;
    [[nodiscard]] std::optional<health_verdict> judge_standstill(const route_report& route, health_time now) const;
    [[nodiscard]] std::optional<health_verdict> judge_retries(const route_report& route, health_time now) const;

    // At the last sample.
    core::ledger_totals totals_;
    std::uint64_t retries_ = 0;
    std::uint64_t replayed_ = 0;
    health_verdict recorded_;
    std::chrono::system_clock::time_point sampled_at_;
    std::optional<health_verdict> tables_;  // unless all are in step or being copied

    failure_share dead_letters_;
    failure_share failed_attempts_;
    streak undelivered_;  // attempts have failed, and no message was delivered since
    streak blocked_;      // in a plugin, while no message is settled
    streak in_step_;      // messages are in a step, and none is settled
    streak unheld_;       // on standby, and no other host is known to hold the lease
    std::optional<std::chrono::steady_clock::time_point> last_activity_;
    std::uint64_t stored_ = 0;
    std::string stored_error_;
};

// Changes `route.health` for the replay that runs beside the route.
void add_replay_health(const health_verdict& replay, route_report& route);

}  // namespace mqb::host
