// Decides which exclusive routes change their host. All hosts reach the same result from the same notes.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::host {

// What a host tells the others about its exclusive routes.
struct host_note {
    std::string id = {};
    std::set<std::string> movable = {};  // it has their leases, and may hand them over
    std::set<std::string> pinned = {};   // it has their leases, and keeps them
    std::set<std::string> standby = {};  // it could run them

    [[nodiscard]] std::string to_json() const;
    [[nodiscard]] static std::optional<host_note> from_json(std::string_view text);
};

struct route_transfer {
    std::string from = {};  // empty: no host has the lease
    std::string to = {};
};
using route_transfers = std::map<std::string, route_transfer>;  // by route

// Afterwards, no movable route has a standby with two routes fewer than its holder.
[[nodiscard]] route_transfers even_out(std::vector<host_note> hosts);

}  // namespace mqb::host
