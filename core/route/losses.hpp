// Says whether everything that a route was to deliver has arrived.
#pragma once

#include "core/route.hpp"

#include <array>
#include <string>
#include <string_view>

namespace mqb::core {

// The named counts that `--strict` adds to the losses.
inline constexpr std::array<const char*, 2> strict_counts = {"rows_with_lost_cells", "absent_fields"};

// Whether the exit code can depend on this named count.
[[nodiscard]] bool decides_exit_code(std::string_view count_name) noexcept;

// As in "2 dead letters, 1 gap in the source". Empty if nothing is missing but what the route has asked to drop.
[[nodiscard]] std::string losses_of(const route_snapshot& route);

}  // namespace mqb::core
