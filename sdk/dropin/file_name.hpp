// The names of the files that make a drop-in plugin.
#pragma once

#include <filesystem>
#include <string_view>

namespace mqb::dropin {

inline constexpr std::string_view manifest_suffix = ".plugin.json";
// The library that runs the programs of all drop-in plugins.
inline constexpr std::string_view runner_file = "libmqb_command.so";

[[nodiscard]] inline bool is_manifest(const std::filesystem::path& file) { return file.native().ends_with(manifest_suffix); }

}  // namespace mqb::dropin
