// Checks that an unpacked archive holds one plugin which this host can use.
#pragma once

#include <filesystem>
#include <string>

namespace mqb::host {

struct staged_plugin {
    std::string name, version;
    std::filesystem::path file_name;  // of its library or manifest
};

// A library is loaded in a child process. The process must have only one thread. Throws refused_archive.
[[nodiscard]] staged_plugin examine_staged_plugin(const std::filesystem::path& directory);

}  // namespace mqb::host
