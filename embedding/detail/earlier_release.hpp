// Keeps a route that an earlier release has run from changing its format or its position unnoticed. Private.
#pragma once

#include "core/result.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace mqb::config {
struct planned_route;
}
namespace mqb::state {
class state_directory;
}

namespace mqb::embedding {

// In both functions, `spelling` is how the application states edition 2.

// The error for any other number.
[[nodiscard]] std::string edition_refusal(int number, std::string_view spelling);

// Refuses the routes if an earlier release has run one of them that does not state the edition. Otherwise it returns those that an earlier
// release has run.
[[nodiscard]] core::result<std::vector<std::string>> routes_to_adopt(const std::vector<config::planned_route>& starting,
                                                                     const state::state_directory& directory, std::string_view spelling);

}  // namespace mqb::embedding
