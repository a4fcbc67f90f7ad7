// The command `plugins install`, which returns the exit code.
#pragma once

#include <string>

namespace mqb::host {

struct install_options {
    std::string archive;
    std::string sha256;     // empty: it is in the file ARCHIVE.sha256
    std::string directory;  // empty: one that the host searches by default
    std::string max_size = "1GiB";
};
[[nodiscard]] int install_plugin(const install_options& options);

}  // namespace mqb::host
