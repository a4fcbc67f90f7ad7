// Asks a format plugin for the state, such as the schema, of a local file.
#pragma once

#include "host/loading/plugin_format.hpp"

#include <set>

namespace mqb::loading {

// Empty if the format has no state or cannot read the file. Adds the format's warnings to `warnings`.
[[nodiscard]] std::string state_of_file(const plugin_format& format, const std::string& path, std::set<std::string>& warnings);

}  // namespace mqb::loading
