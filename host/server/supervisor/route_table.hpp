// The routes and replays of a host, in the order in which they were added.
#pragma once

#include "host/server/supervisor/watched_route.hpp"

#include <vector>

namespace mqb::host {

// The failure of an operator's request.
[[nodiscard]] inline core::failure refused_request(std::string text) { return {core::status::rejected, std::move(text)}; }
[[nodiscard]] inline std::string quoted_route(const std::string& name) { return "route \"" + name + '"'; }

// Routes have distinct names, and each has at most one replay that has not ended. An entry keeps its address until it is removed.
// A search by name finds no replay.
class route_table {
public:
    watched_route& add() { return *entries_.emplace_back(std::make_unique<watched_route>()); }
    void remove(const watched_route& route);
    // Those that are abandoned stay.
    void remove_retired();

    [[nodiscard]] auto begin() const noexcept { return entries_.begin(); }
    [[nodiscard]] auto end() const noexcept { return entries_.end(); }
    // Without the replays.
    [[nodiscard]] std::vector<watched_route*> routes() const;
    [[nodiscard]] core::result<watched_route*> find(const std::string& name) const;
    // It also fails if the route has ended.
    [[nodiscard]] core::result<watched_route*> find_living(const std::string& name) const;
    // The route must exist.
    [[nodiscard]] watched_route& at(const std::string& name) const { return *find(name).value(); }
    // Null unless it has one that has not ended.
    [[nodiscard]] watched_route* replay_of(const watched_route& route) const;
    // That replay, if the route is paused for it.
    [[nodiscard]] watched_route* lone_replay_of(const watched_route& route) const;
    [[nodiscard]] bool have_all_ended() const;

    // A stuck route is listed as its successor.
    [[nodiscard]] std::vector<const deployed_route*> deployed() const;
    [[nodiscard]] std::vector<route_brief> briefs() const;
    [[nodiscard]] std::vector<route_report> reports() const;
    // Also of the replays that have not ended.
    [[nodiscard]] std::vector<route_report> all_reports() const;

private:
    std::vector<std::unique_ptr<watched_route>> entries_;
};

}  // namespace mqb::host
