// The commands `upgrade` and `explain --resolved`. Each returns the exit code.
#pragma once

#include "host/tools/explain/commands.hpp"

namespace mqb::host {

struct upgrade_options {
    std::vector<std::string> files;  // and directories
    plugin_options plugins;
    bool write = false;
};
[[nodiscard]] int upgrade_files(const upgrade_options& options);

[[nodiscard]] int explain_resolved(const outline_options& options);

}  // namespace mqb::host
