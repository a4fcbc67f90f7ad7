// Finds the routes that write to a mirror's tables, whose rows a repair would take for leftovers.
#pragma once

#include "host/config/plan.hpp"

namespace mqb::config {

// By database: each route that is no mirror, with a table that it writes to.
using table_writers = std::map<std::string, std::vector<std::pair<std::string, std::string>>>;
[[nodiscard]] table_writers table_writers_of(const std::vector<planned_route>& routes);

// Sets the option `other_writers` of the mirror's output, if it has one. It warns if the files show that a table has two writers.
void name_other_writers(planned_route& mirror, const route_shape& shape, const table_writers& others, const known_types& types,
                        findings& found);

}  // namespace mqb::config
