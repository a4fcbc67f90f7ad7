// The commands reload, snapshot, top and tap. Each returns the exit code.
#pragma once

#include "host/tools/common/state_place.hpp"

namespace mqb::host {

struct reload_options {
    place_options place;
    std::vector<std::string> restart;
    bool json = false;
};
[[nodiscard]] int reload(const reload_options& options);

struct snapshot_options {
    place_options place;
    std::string route;
    std::vector<std::string> tables;  // empty: all
};
[[nodiscard]] int request_snapshot(const snapshot_options& options);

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

}  // namespace mqb::host
