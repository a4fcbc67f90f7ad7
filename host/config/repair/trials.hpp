// Checks edited versions of a set of route files, within a budget of processor time.
#pragma once

#include "host/config/repair/repair.hpp"

#include <chrono>
#include <set>
#include <tuple>

namespace mqb::config::repair {

// What tells a finding from others before and after an edit, which keeps the positions but not the paths.
using finding_identity = std::tuple<std::string, std::uint32_t, std::uint32_t, std::string, std::string>;
[[nodiscard]] finding_identity identity_of(const finding& one);
[[nodiscard]] bool is_missing_key(const finding& one);

struct trial_result {
    std::vector<finding> errors;       // each once
    std::set<finding_identity> known;  // its errors and warnings
    std::set<std::string> translated_files;
    std::vector<std::string> secrets;
};

class trials {
public:
    trials(std::vector<std::string> names, const route_checker& checker);

    // Leaves most routes of a large set out of all trials, so that a trial stays cheap. The first ones with errors remain.
    void focus(const std::vector<node_ptr>& roots, const std::vector<finding>& errors);
    // `roots` has a document, or null, for each name.
    [[nodiscard]] trial_result run(std::vector<node_ptr> roots) const;
    [[nodiscard]] bool is_exhausted() const;

private:
    std::vector<std::string> names_;
    const route_checker& checker_;
    std::set<std::string> skipped_routes_;
    std::chrono::nanoseconds deadline_;  // in processor time of this thread
};

}  // namespace mqb::config::repair
