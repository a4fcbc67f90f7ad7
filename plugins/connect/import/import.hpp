// Turns the definitions of connectors and their worker into a route file.
#pragma once

#include "reading/definition.hpp"

namespace mqb::connect_import {

struct import_result {
    /// The routes of a connector with refusals list them under `MISSING`, a key that mqbridge refuses.
    std::string route_file;
    std::vector<std::string> refusals;
    /// Assumptions, differences and ignored properties.
    std::vector<std::string> notices;
};

/// Throws `bad_file` unless there is at least one connector and at most one worker.
import_result import_connectors(definitions inputs);

}  // namespace mqb::connect_import
