// station: one thing that a message of a route passes, and what it leads to. The whole route is a tree of them.
#pragma once

#include "host/config/plan.hpp"
#include "host/runtime/scrubber.hpp"

namespace mqb::host {

struct station;

// One after the other.
struct station_line {
    // away: messages go along it. toward: they come along it to its station. both: it is asked. failure: what has failed goes along it.
    enum class flow { away, toward, both, failure };
    std::string label;
    flow how = flow::away;
    std::vector<station> stations;  // from the one that it branches off
};

struct station {
    enum class kind { endpoint, step, store };
    kind what = kind::step;
    std::string type, path;
    std::string detail;  // its topic, its file, its expression; short, and without secrets
    core::middleware_factory::footprint costs = {};
    std::vector<station_line> branches = {};
    std::string name = {}, when = {}, on_error = {};  // of a step; empty at their defaults; `when` is like `detail`

    // "total: transform"
    [[nodiscard]] std::string title() const { return name.empty() ? type : name + ": " + type; }
    // `detail`, `when` and `on_error` in one line.
    [[nodiscard]] std::string caption() const;
};

struct route_outline {
    const config::planned_route* route = nullptr;
    station_line main;  // from the source to the output
};

// Of a route without errors.
[[nodiscard]] route_outline outline_of(const config::planned_route& route, const config::known_types& types, const scrubber& clean);

}  // namespace mqb::host
