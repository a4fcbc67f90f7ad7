// Finds routes that read from one saved position.
#pragma once

#include "host/config/plan.hpp"

namespace mqb::config {

// Whether the position is in its route's part of the state directory, where no other route finds it.
[[nodiscard]] bool is_local(const reader_position& reader) noexcept;
// For any text with URLs in it.
[[nodiscard]] std::string without_credentials(std::string source);
// The source without credentials. It does not depend on whether the position is local.
[[nodiscard]] std::string source_identity(const reader_position& reader);

// Warns of enabled routes that share a position by default, and refuses those that select different data with one.
void check_shared_positions(const std::vector<planned_route>& routes, findings& found);

}  // namespace mqb::config
