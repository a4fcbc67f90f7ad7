// Selects the findings to print, so that a mistake in a part that several routes share appears once.
#pragma once

#include "host/config/finding.hpp"

#include <vector>

namespace mqb::config {

// In the order of `sorted`. A finding's text ends with its route and row, and with the number of its repetitions, where its path does
// not show them.
[[nodiscard]] std::vector<finding> distinct_findings(const findings& found);

}  // namespace mqb::config
