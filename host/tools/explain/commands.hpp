// The commands explain and graph. Each returns the exit code.
#pragma once

#include "host/runtime/type_lookup.hpp"

#include <string>
#include <vector>

namespace mqb::host {

struct outline_options {
    std::vector<std::string> files;
    plugin_options plugins;
    std::string route;   // empty: all
    std::string format;  // of graph; empty: by the name of the output
    std::string output = "-";
    bool json = false;         // of explain
    bool is_resolved = false;  // of explain
};
[[nodiscard]] int explain(const outline_options& options);
[[nodiscard]] int explain_resolved(const outline_options& options);
[[nodiscard]] int graph(const outline_options& options);

}  // namespace mqb::host
