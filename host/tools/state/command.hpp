// The commands `state list`, `state backup`, `state restore` and `state move`.
#pragma once

#include "host/runtime/type_lookup.hpp"

#include <string>
#include <vector>

namespace mqb::host {

struct state_tool_options {
    std::string action;
    std::vector<std::string> files;
    plugin_options plugins;
    std::string state_dir;
    std::string backup;
    std::string destination;  // server or directory; empty for a rename
    std::string old_route;
    std::string new_route;
    bool force = false;
    bool json = false;
};

[[nodiscard]] int run_state_tool(const state_tool_options& options);

}  // namespace mqb::host
