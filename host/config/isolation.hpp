// The options of a route that runs in a child process, and what such a route cannot use.
#pragma once

#include "core/route.hpp"
#include "host/config/file_sharing.hpp"
#include "host/config/known_types.hpp"

#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace mqb::config {

struct isolation {
    std::uint64_t max_memory_bytes = 0;  // 0: no limit, as for the timeouts
    std::chrono::milliseconds hang_timeout{0}, stall_timeout{0};
    std::string order_by;        // the source of route_definition::order_by
    bool input_resumes = false;  // after a restart, it continues where it was
    file_sharing shared_files = file_sharing::none;
    // What the child needs to load the route. They are set once all files have been read.
    std::vector<std::string> plugin_dirs, plugin_files, secrets;
};

struct channel_use {
    std::set<std::string> all, broadcast;  // such as "memory topic orders"
};
// Adds the in-process channels of an endpoint and of those inside it.
void add_channels(const core::endpoint_definition& endpoint, const known_types& types, channel_use& to);

// Why the route cannot run in a process of its own, or an empty string.
[[nodiscard]] std::string isolation_obstacle(const core::route_definition& route, const known_types& types);

}  // namespace mqb::config
