// A copy on the state server of files that a host can use only on its disk, such as a queue. Only `state move` reads it.
#pragma once

#include "host/tools/state/entry_table.hpp"

#include <filesystem>

namespace mqb::host::state_tools {

// The name of a table continues with a route, or with a path as a route file has it.
inline constexpr const char* parked_route_prefix = "parked/route/";
inline constexpr const char* parked_path_prefix = "parked/path/";

// Replaces the table's content with the files, each of which is `root` or below it. Keys are "SUFFIX\0BLOCK".
void park_files(entry_table& table, const std::string& root, const std::vector<std::filesystem::path>& files);
// Writes the files durably. Returns false, and writes none, if one of them exists.
[[nodiscard]] bool unpark_files(entry_table& table, const std::string& root);

}  // namespace mqb::host::state_tools
