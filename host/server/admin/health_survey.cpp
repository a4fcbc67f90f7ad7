#include "host/server/admin/health_survey.hpp"

#include "host/server/timers.hpp"

#include <algorithm>
#include <utility>

namespace mqb::host::admin {

namespace {

constexpr std::chrono::seconds health_interval{2};
// The first may join a read that began before the message was stored.
constexpr int store_reads_after_change = 2;

health_time health_now() { return {std::chrono::steady_clock::now(), std::chrono::system_clock::now()}; }

}  // namespace

health_survey::health_survey(supervisor& routes, letter_queries& letters) : routes_(routes), letters_(letters), timer_(routes.control()) {
    schedule();
}

void health_survey::schedule() {
    call_after(timer_, health_interval, [this] {
        sample_routes();
        schedule();
    });
}

void health_survey::sample_routes() {
    for (const deployed_route* route : routes_.deployed())
        if (route->plan.definition.has_stored_messages && !followed_.contains(route->name())) store_reads_due_ = store_reads_after_change;

    const health_time now = health_now();
    std::map<std::string, followed_route> previous = std::exchange(followed_, {});
    for (const route_report& report : routes_.all_reports()) {
        followed_.insert(previous.extract(report.name));
        followed_route& route = followed_[report.name];
        const bool is_another_replay = !report.replay_of.empty() && report.snapshot.seconds < route.seconds;
        if (is_another_replay) route = {};
        if (report.snapshot.totals.postponed != route.postponed) store_reads_due_ = store_reads_after_change;
        route.seconds = report.snapshot.seconds;
        route.postponed = report.snapshot.totals.postponed;
        route.tracker.sample(report, now);
    }

    if (store_reads_due_ == 0) return;
    letters_.read_usage([this](const letter_queries::usage*) {
        if (const auto& stored = letters_.waiting()) note_stored(*stored);
    });
}

void health_survey::note_stored(const std::vector<state::waiting_usage>& stored) {
    store_reads_due_ = std::max(store_reads_due_ - 1, 0);
    for (auto& [name, route] : followed_) {
        const auto usage = std::ranges::find(stored, name, &state::waiting_usage::route);
        if (usage == stored.end() || usage->count == 0) {
            route.tracker.note_stored(0, {});
        } else {
            route.tracker.note_stored(usage->count, usage->next ? usage->next->masked_error : std::string{});
            store_reads_due_ = std::max(store_reads_due_, 1);
        }
    }
}

void health_survey::add_verdicts(std::vector<route_report>& reports) const {
    const health_time now = health_now();
    const health_tracker unsampled;
    for (route_report& report : reports) {
        const auto found = followed_.find(report.name);
        report.health = (found == followed_.end() ? unsampled : found->second.tracker).verdict(report, now);
    }
    for (const route_report& replay : reports) {
        if (replay.replay_of.empty()) continue;
        const auto original = std::ranges::find(reports, replay.replay_of, &route_report::name);
        if (original != reports.end()) add_replay_health(replay.health, *original);
    }
}

}  // namespace mqb::host::admin
