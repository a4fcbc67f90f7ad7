// A path can be a symbolic link to the current file of a log. The input lists only what the link names, so it misses a file that was
// the target for a while when nobody looked.
#pragma once

#include "progress/progress_table.hpp"

namespace mqb::file {

// `previous` was the target of its origin, and has just been found under another name. Returns a file beside it that the table does not
// have, and that its name and time place between `previous` and the present target.
std::optional<std::string> find_missed_target(const tracked_file& previous, const progress_table& table);

}  // namespace mqb::file
