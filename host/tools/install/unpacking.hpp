// Unpacks a plugin's archive, so that no path and no link leaves the directory that it is given.
#pragma once

#include "host/tools/install/tar_reader.hpp"

#include <filesystem>

namespace mqb::host {

// Writes the content of the archive's one directory into `root`, which is empty, and flushes it to the disk. Owners, times and modes
// are not kept, except that a file is executable. Throws refused_archive or std::system_error.
void unpack_archive(tar_reader& reader, const std::filesystem::path& root);

// Throws std::system_error.
void flush_to_disk(const std::filesystem::path& path);

}  // namespace mqb::host
