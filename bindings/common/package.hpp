// Finds the plugins and the program of an installed Python or Node package.
#pragma once

#include "embedding/bridge.hpp"

#include <filesystem>

namespace mqb::bindings {

// Sets `plugin_files`, `program` and `prefix`, after `plugin_dirs` has been set. `package` has the layout of an installation prefix.
void use_package(const std::filesystem::path& package, embedding::bridge_options& options);

}  // namespace mqb::bindings
