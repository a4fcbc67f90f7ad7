#include "host/server/admin/replay_results.hpp"

#include "core/wall_time.hpp"
#include "host/state/replay_plan.hpp"

#include <fmt/format.h>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::host::admin {

// Microseconds are exact as a number of JavaScript.
replay_results::replay_results(const scrubber& clean) : clean_(clean), last_number_(core::wall_time_ns() / 1000) {}

std::uint64_t replay_results::add(const std::string& route) {
    constexpr std::size_t max_kept = 256;
    if (replays_.size() >= max_kept) {
        const auto oldest_ended = std::ranges::find_if(replays_, [](const auto& entry) { return entry.second.result.has_value(); });
        if (oldest_ended != replays_.end()) replays_.erase(oldest_ended);
    }
    ++last_number_;
    replays_.emplace(last_number_, replay{route});
    return last_number_;
}

void replay_results::finish(std::uint64_t number, const route_report& report) { replays_.at(number).result = progress_json(report, true); }

core::result<std::string> replay_results::describe(std::uint64_t number, std::span<const route_report> running) const {
    const auto found = replays_.find(number);
    if (found == replays_.end())
        return core::failure{core::status::rejected, fmt::format("the host does not know the replay {}; it may have restarted", number)};
    const auto& [route, result] = found->second;
    if (result) return *result;
    const auto report = std::ranges::find(running, state::replay_name(route), &route_report::name);
    return progress_json(report != running.end() ? *report : route_report{route, {}}, false);
}

std::string replay_results::progress_json(const route_report& report, bool has_ended) const {
    boost::json::object passed;
    for (const core::point_summary& point : report.snapshot.points) passed[clean_.clean(point.path)] = point.counts.passed;
    std::string summary = summary_of(report, clean_);
    summary.insert(summary.size() - 1, fmt::format(R"(,"ended":{},"passed":{})", has_ended, boost::json::serialize(passed)));
    return summary;
}

}  // namespace mqb::host::admin
