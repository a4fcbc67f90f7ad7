// advice: tells the user which files were translated, and which could be.
#pragma once

#include "host/config/route_set.hpp"

#include <string>
#include <vector>

namespace mqb::config::mq_bridge {

// One line for each file that was read in the dialect.
[[nodiscard]] std::vector<std::string> dialect_notes(const route_set& set);

// True if the file shows no sign of either language, has errors about retired names in `found`, and the translator accepts it.
[[nodiscard]] bool may_be_of_mq_bridge(const route_file& file, const findings& found);

// Ends those errors with the command that converts the file.
void advise_import(const route_set& set, findings& found);

}  // namespace mqb::config::mq_bridge
