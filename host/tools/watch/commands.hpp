// The commands top, tap and trace. Each returns the exit code.
#pragma once

#include "host/tools/common/state_place.hpp"

namespace mqb::host {

struct top_options {
    place_options place;
    std::vector<std::string> routes;  // empty: all
    double interval = 1;              // seconds
    std::uint64_t count = 0;          // 0: until interrupted
};
[[nodiscard]] int top(const top_options& options);

struct tap_options {
    place_options place;
    std::string route;
    std::uint64_t limit = 10;
    std::uint64_t rate = 10;  // per second
    std::uint64_t max_bytes = 4096;
    double timeout = 0;  // seconds; 0: none
    bool json = false;
    std::string at = {}, show = {}, when = {};
};
[[nodiscard]] int tap(const tap_options& options);

struct trace_options {
    place_options place;
    std::string value;
    std::string route;  // empty: all
    bool json = false;
};
// It reads the journal itself, so the host need not run. The exit code is 1 if nothing was found.
[[nodiscard]] int trace_message(const trace_options& options);

}  // namespace mqb::host
