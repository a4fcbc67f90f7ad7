// `mqbridge new plugin --language python`.
#pragma once

#include "host/cli/commands.hpp"

namespace mqb::host {

[[nodiscard]] int new_python_plugin(const new_plugin_options& options);

}  // namespace mqb::host
