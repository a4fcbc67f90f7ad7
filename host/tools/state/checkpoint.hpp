// The commands `checkpoint show`, `checkpoint set` and `checkpoint reset`.
#pragma once

#include "host/runtime/type_lookup.hpp"
#include "host/tools/state/checkpoint_request.hpp"

namespace mqb::host {

struct checkpoint_options {
    checkpoint_request request;
    std::vector<std::string> routes;  // empty: all, for show
    std::vector<std::string> files;
    std::string endpoint;  // the path of one input in the route; empty: all
    std::string state_dir;
    plugin_options plugins;
    bool json = false;
};

// Returns the exit code.
[[nodiscard]] int run_checkpoint_command(const checkpoint_options& options);

}  // namespace mqb::host
