// Explains an invalid route file by the small edits that make it valid: each edit becomes one error, which shows its result.
#pragma once

#include "host/config/finding.hpp"
#include "host/config/known_types.hpp"
#include "host/config/route_set.hpp"

#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace mqb::config::repair {

struct route_checker {
    environment variables;
    dialect spoken = dialect::automatic;
    // Checks the set as its real load does, and adds the types that it names to `types`.
    std::function<void(const route_set& set, findings& found, std::vector<std::string>& secrets)> check;
    const known_types* types = nullptr;
};

// `found` has the errors of these files, which are given by name and text. Those that an edit removes are replaced, and those that it
// brings to light are added, as are the secrets. The search gives up after a few seconds, and leaves the remaining errors as they are.
void explain_errors(const std::vector<std::pair<std::string, std::string>>& files, const route_checker& checker, findings& found,
                    std::vector<std::string>& secrets);

}  // namespace mqb::config::repair
