#include "host/server/supervisor/route_table.hpp"

#include "host/config/near_match.hpp"

#include <algorithm>

namespace mqb::host {

void route_table::remove(const watched_route& route) {
    std::erase_if(entries_, [&](const auto& entry) { return entry.get() == &route; });
}

void route_table::remove_retired() {
    std::erase_if(entries_, [](const auto& entry) { return entry->run.is_retired && !entry->run.is_abandoned(); });
}

std::vector<watched_route*> route_table::routes() const {
    std::vector<watched_route*> out;
    for (const auto& entry : entries_)
        if (!entry->replay) out.push_back(entry.get());
    return out;
}

core::result<watched_route*> route_table::find(const std::string& name) const {
    for (const auto& entry : entries_)
        if (!entry->replay && entry->name() == name) return entry.get();
    std::vector<std::string> names;
    for (const watched_route* route : routes()) names.push_back(route->name());
    return refused_request("the host has no " + quoted_route(name) + config::did_you_mean(name, names));
}

core::result<watched_route*> route_table::find_living(const std::string& name) const {
    const auto found = find(name);
    if (!found) return found.error();
    // What a status shows decides: `has_ended` follows a little later.
    const core::route_snapshot shown = (*found)->report().snapshot;
    if (!(*found)->run.has_ended && !core::is_final(shown.state)) return *found;
    const std::string cause = shown.cause.empty() ? "" : ": " + shown.cause;
    return refused_request(quoted_route(name) + " has ended: " + std::string{core::to_text(shown.state)} + cause);
}

watched_route* route_table::replay_of(const watched_route& route) const {
    for (const auto& entry : entries_)
        if (entry->replay && entry->replay->original == &route && !entry->run.has_ended) return entry.get();
    return nullptr;
}

watched_route* route_table::lone_replay_of(const watched_route& route) const {
    watched_route* const found = replay_of(route);
    return found != nullptr && found->replay->is_alone ? found : nullptr;
}

bool route_table::have_all_ended() const {
    return std::ranges::all_of(entries_, [](const auto& entry) { return entry->run.has_ended; });
}

std::vector<const deployed_route*> route_table::deployed() const {
    std::vector<const deployed_route*> out;
    for (const watched_route* route : routes()) out.push_back(route->run.successor ? &*route->run.successor : route);
    return out;
}

std::vector<route_brief> route_table::briefs() const {
    std::vector<route_brief> out;
    for (const watched_route* route : routes()) out.push_back(route->brief());
    return out;
}

std::vector<route_report> route_table::reports() const {
    std::vector<route_report> out;
    for (const watched_route* route : routes()) out.push_back(route->report());
    return out;
}

std::vector<route_report> route_table::all_reports() const {
    std::vector<route_report> out;
    for (const auto& route : entries_)
        if (!route->replay || !route->run.has_ended) out.push_back(route->report());
    return out;
}

}  // namespace mqb::host
