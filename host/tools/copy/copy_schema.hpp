// Carries the schema of the source's files to a target of the same plugin format, which then has it even if no message arrives.
#pragma once

#include "host/tools/copy/copy_files.hpp"

#include <set>

namespace mqb::host {

// The value of the target's `format_options.initial_state`, or empty. Adds a warning if the types cannot be kept.
[[nodiscard]] std::string inherited_state(const copy_end& source, const copy_end& target, loading::plugin_catalogue& catalogue,
                                          std::set<std::string>& warnings);

}  // namespace mqb::host
