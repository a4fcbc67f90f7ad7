// The commands run and check. Each returns the exit code.
#pragma once

#include "host/runtime/type_lookup.hpp"
#include "host/server/exit_code.hpp"

#include <string>
#include <vector>

namespace mqb::host {

struct run_options {
    std::vector<std::string> files;
    plugin_options plugins;
    bool drain = false;
    std::string summary;  // a file; "-": standard output
    strictness strict = strictness::by_default;
    std::string state_dir;
    std::string log_level;   // empty: what the file says, else info
    std::string log_format;  // empty: what the file says, else human
    std::string metrics_addr;
    bool watch = false;
    bool reload_on_sighup = false;
    std::string on_route_failure;  // restart, exit or wait; empty: restart
    bool has_separate_files = false;
};
[[nodiscard]] int run(const run_options& options);

struct check_options {
    std::vector<std::string> files;  // and folders
    plugin_options plugins;
    bool json = false;
    bool connect = false;   // connect to the ends of the routes too
    bool strict = false;    // a warning fails the check
    std::string state_dir;  // of a running host
    bool has_separate_files = false;
    bool lacks_secrets = false;  // unset variables and missing secret files get placeholders
};
[[nodiscard]] int check(const check_options& options);

}  // namespace mqb::host
