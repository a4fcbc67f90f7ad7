// Merges the optional table `mqb.surface` of a plugin into its schemas (docs/extend/plugin-surface.md).
#pragma once

#include "host/loading/library.hpp"

namespace mqb::loading {

inline constexpr std::string_view surface_table_id = "mqb.surface";

// `table` is a JSON object by component name, or null. An entry also applies to the other components that have the same schema.
[[nodiscard]] core::result<void> add_surfaces(const char* table, std::vector<checked_factory>& factories);

}  // namespace mqb::loading
