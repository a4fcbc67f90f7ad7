#include "host/server/fleet/shares.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>
#include <boost/json/value_to.hpp>

#include <algorithm>

namespace mqb::host {

namespace {

std::size_t lease_count(const host_note& note) { return note.movable.size() + note.pinned.size(); }

host_note* least_busy_standby(std::vector<host_note>& hosts, const std::string& route) {
    host_note* best = nullptr;
    for (host_note& note : hosts)
        if (note.standby.contains(route) && (best == nullptr || lease_count(note) < lease_count(*best))) best = &note;
    return best;
}

// Takes a route from the busiest host that can give one. The route is then pinned, so it moves only once.
bool transfer_one_route(std::vector<host_note>& hosts, route_transfers& transfers) {
    host_note* giver = nullptr;
    std::string route;
    for (host_note& note : hosts) {
        if (giver != nullptr && lease_count(note) <= lease_count(*giver)) continue;
        const auto found = std::ranges::find_if(note.movable, [&](const std::string& name) {
            const host_note* const candidate = least_busy_standby(hosts, name);
            return candidate != nullptr && lease_count(*candidate) + 1 < lease_count(note);
        });
        if (found == note.movable.end()) continue;
        giver = &note;
        route = *found;
    }
    host_note* const taker = least_busy_standby(hosts, route);
    if (giver == nullptr || taker == nullptr) return false;
    giver->movable.erase(route);
    taker->pinned.insert(route);
    transfers[route] = route_transfer{giver->id, taker->id};
    return true;
}

}  // namespace

std::string host_note::to_json() const {
    boost::json::object fields;
    fields["id"] = id;
    fields["movable"] = boost::json::value_from(movable);
    fields["pinned"] = boost::json::value_from(pinned);
    fields["standby"] = boost::json::value_from(standby);
    return boost::json::serialize(fields);
}

std::optional<host_note> host_note::from_json(std::string_view text) {
    try {
        const boost::json::value fields = boost::json::parse(text);
        const auto names_at = [&](const char* key) {
            const auto names = boost::json::value_to<std::vector<std::string>>(fields.at(key));
            return std::set<std::string>(names.begin(), names.end());
        };
        host_note note;
        note.id = boost::json::value_to<std::string>(fields.at("id"));
        note.movable = names_at("movable");
        note.pinned = names_at("pinned");
        note.standby = names_at("standby");
        return note;
    } catch (const std::exception&) { return std::nullopt; }
}

route_transfers even_out(std::vector<host_note> hosts) {
    std::ranges::sort(hosts, {}, &host_note::id);
    std::map<std::string, int> holders;
    for (const host_note& note : hosts) {
        for (const std::string& route : note.movable) ++holders[route];
        for (const std::string& route : note.pinned) ++holders[route];
        for (const std::string& route : note.standby) holders.try_emplace(route, 0);
    }
    route_transfers transfers;
    bool has_outdated_note = false;
    for (const auto& [route, count] : holders) {
        has_outdated_note |= count > 1;
        host_note* const taker = count == 0 ? least_busy_standby(hosts, route) : nullptr;
        if (taker == nullptr) continue;
        taker->pinned.insert(route);
        transfers[route].to = taker->id;
    }
    while (!has_outdated_note && transfer_one_route(hosts, transfers)) {}
    return transfers;
}

}  // namespace mqb::host
