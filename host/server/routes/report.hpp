// report: what became of the messages of each route, as a table for people and as JSON for scripts.
#pragma once

#include "core/route.hpp"
#include "host/runtime/scrubber.hpp"
#include "host/server/logs/line_logger.hpp"
#include "host/server/routes/health_verdict.hpp"

#include <chrono>
#include <span>
#include <string>
#include <vector>

namespace mqb::host {

struct route_report {
    std::string name;
    core::route_snapshot snapshot;
    std::vector<recent_warning> warnings = {};  // of the last minute; only in the status
    std::uint64_t skipped = 0;                  // dead letters that a replay left in the store untouched
    bool is_standby = false;                    // it waits for its lease, whatever the snapshot's state
    bool is_held_elsewhere = false;             // of a standby: the coordinator has named another holder
    std::uint64_t returned_earlier = 0;         // by runs before a reload or a standby; included in the totals
    bool is_uncoordinated = false;              // of a standby: the coordinator refuses this host, or has never answered it
    bool is_paused_by_operator = false;
    bool has_ended = false;      // the supervisor has seen the end of its run
    std::string tables = {};     // the merged response to the control `tables`, if any
    std::string guarantee = {};  // empty if unknown
    std::string waiting = {};    // JSON; empty unless the route can have stored messages
    std::string replay_of = {};  // of a replay: the route that it copies
    std::string blocked = {};    // "blocked in PLUGIN.FUNCTION", or empty
    std::uint64_t retries = 0;
    std::uint64_t replayed = 0;  // dead letters that the route's finished replays have delivered
    health_verdict health = {};  // only in the status

    [[nodiscard]] std::string_view state_text() const noexcept { return is_standby ? "standby" : core::to_text(snapshot.state); }

    // Nothing is lost, left unsettled or miscounted.
    [[nodiscard]] bool is_clean() const noexcept;
};

// Whether the counts of one run continue those of the other.
[[nodiscard]] bool are_same_points(std::span<const core::point_summary> first, std::span<const core::point_summary> second);
// Adds the counters and the running time of one run of a route to those of another.
void add_counters(const core::route_snapshot& from, core::route_snapshot& to);

struct host_facts {
    long process = 0;
    std::string version;
    std::chrono::system_clock::time_point since;
};

[[nodiscard]] std::string table(std::span<const route_report> routes, const scrubber& clean);
// The final report on standard error: the table, or one log line for each route if the log is JSON.
void print_final_report(std::span<const route_report> routes, const scrubber& clean, line_logger& log);
[[nodiscard]] std::string summary_json(std::span<const route_report> routes, const scrubber& clean);
// One line, as docs/operate/operating-a-host.md#status-as-json describes it.
[[nodiscard]] std::string status_json(const host_facts& host, std::span<const route_report> routes, const scrubber& clean,
                                      std::chrono::system_clock::time_point now);
// The object of one route in the summary.
[[nodiscard]] std::string summary_of(const route_report& route, const scrubber& clean);

// Columns of texts, padded; the first `texts` of them to the left, the others are numbers.
[[nodiscard]] std::string aligned(const std::vector<std::vector<std::string>>& rows, std::size_t texts);
// Whatever a text has in it, it stays on its line.
[[nodiscard]] std::string on_one_line(std::string text);

}  // namespace mqb::host
