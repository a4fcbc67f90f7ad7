// What `plugins` prints: one line for each component, built-in ones included, and one for each file with a problem.
#pragma once

#include "host/loading/catalogue.hpp"

namespace mqb::host {

// Opens the usable files to read their summaries, so a child process should have tried each of them.
[[nodiscard]] std::string component_list(const std::vector<loading::catalogue_entry>& files, loading::plugin_catalogue& catalogue);

// The oldest host that a plugin needs, and how it has been tested.
[[nodiscard]] std::string plugin_statements(const loading::catalogue_entry& file);

}  // namespace mqb::host
