// The checksum by which a route file pins a plugin. It covers the plugin's whole code, and does not depend on where that is installed.
#pragma once

#include "core/result.hpp"
#include "host/loading/plugin_version.hpp"

#include <filesystem>
#include <string>

namespace mqb::loading {

// Of a library or a manifest: with the other files of its archive's directory, or else with those that the manifest's `run` names.
// For one file, it is that file's SHA-256. The text of a failure begins with a file.
[[nodiscard]] core::result<std::string> plugin_checksum(const std::filesystem::path& file);

// Of a version that this process has loaded. If its library has changed since, only a sum that was computed before is known.
[[nodiscard]] core::result<std::string> plugin_checksum(const plugin_version& loaded);

}  // namespace mqb::loading
