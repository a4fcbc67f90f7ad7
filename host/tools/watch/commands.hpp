// The command trace. It reads the journal itself, so the host need not run.
#pragma once

#include "host/tools/common/state_place.hpp"

namespace mqb::host {

struct trace_options {
    place_options place;
    std::string value;
    std::string route;  // empty: all
    bool json = false;
};
// Returns the exit code, which is 1 if nothing was found.
[[nodiscard]] int trace_message(const trace_options& options);

}  // namespace mqb::host
