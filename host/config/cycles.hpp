// Finds routes that feed each other, by comparing the addresses of their inputs and outputs.
#pragma once

#include "core/nested.hpp"
#include "host/config/finding.hpp"
#include "host/config/schema.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace mqb::config {

// Where one endpoint reads or writes, from the options that its schema marks with x-mqb-address.
struct endpoint_address {
    const schema* type = nullptr;  // the same for the aliases of a type
    core::side which = core::consumer_side;
    std::string route, path;
    position at;
    std::vector<std::string> servers, scopes, names;
    std::string wildcards;  // the separator of levels, the wildcard for one level, and that for the rest
    bool names_files = false;
    bool awaits_reader = false;  // the fact of that name
    // From the surface's `link`.
    std::vector<std::string> name_keys;  // the metadata keys that have the name under which a message was read
    std::string metadata;                // how it travels; empty if that is not declared
    std::string metadata_hint;

    [[nodiscard]] bool lacks_metadata() const noexcept { return metadata == "none"; }
};

// None if the schema marks no option. `config` is the validated JSON.
[[nodiscard]] std::optional<endpoint_address> address_of(const schema& type, const std::string& config, const std::string& route);

// For each route, the routes that read what it writes.
[[nodiscard]] std::map<std::string, std::set<std::string>> fed_routes(const std::vector<endpoint_address>& all);

struct route_cycle {
    std::vector<std::string> routes;                          // sorted
    const endpoint_address* output;                           // one of those that close the cycle
    std::vector<const endpoint_address*> lossy_outputs = {};  // the next route of the cycle does not get their metadata
};

// Each group of routes in which a message can return to a route that it has passed.
[[nodiscard]] std::vector<route_cycle> find_cycles(const std::vector<endpoint_address>& all);

}  // namespace mqb::config
