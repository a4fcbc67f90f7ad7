// check_report: what `mqbridge check` found, for people and as JSON.
#pragma once

#include "host/runtime/scrubber.hpp"
#include "host/server/plans/loaded_routes.hpp"

#include <string>
#include <vector>

namespace mqb::host {

// One endpoint that was connected to.
struct connect_result {
    std::string route;
    std::string path;  // "input", "output", "dead_letters.endpoint", "coordinator"
    std::string type;
    std::string why;                          // it does not connect; empty: it does
    std::vector<std::string> created = {};    // "the topic 'orders'"
    std::string skipped = {};                 // why it was not tried; empty: it was
    std::vector<std::string> warnings = {};   // logged while it connected
    std::vector<std::string> notes = {};      // about the tables of its route
    std::vector<std::string> obstacles = {};  // in those tables, which would stop the route
};

// Routes that no error speaks against and that would run.
[[nodiscard]] bool is_good(const loaded_routes& loaded);
[[nodiscard]] std::size_t warning_count(const loaded_routes& loaded);
// Findings to standard error, routes to standard output.
void print_check(const loaded_routes& loaded, bool begins_with_verdict = true);
// "ok" if `problem` is empty.
void print_verdict(const std::string& problem);
void print_connects(const std::vector<connect_result>& results, const scrubber& clean);
[[nodiscard]] std::string check_json(const loaded_routes& loaded, const std::vector<connect_result>& connects, bool is_ok);

}  // namespace mqb::host
