// Copies files in blocks. A file is named by its suffix, which is what its path adds to a root. Errors: std::runtime_error.
#pragma once

#include "host/unique_fd.hpp"

#include <mqb/base/files.hpp>

#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <system_error>

namespace mqb::host::state_tools {

[[nodiscard]] inline bool stays_in_path(const std::string& suffix) {
    const std::string closed = suffix + '/';
    return closed.front() == '/' && closed.find("/../") == std::string::npos && closed.find('\0') == std::string::npos;
}

// Calls `visitor` with the suffix and each block. Even an empty file has one.
template <class Visitor>
void read_blocks(const std::string& root, const std::string& file, const Visitor& visitor) {
    std::string suffix = file.substr(root.size());
    if (!suffix.empty() && suffix.front() != '/') suffix.insert(suffix.begin(), '/');
    std::ifstream stream{file, std::ios::binary};
    std::string block(std::size_t{32} << 10U, '\0');
    while (stream) {
        stream.read(block.data(), static_cast<std::streamsize>(block.size()));
        visitor(suffix, std::string_view{block.data(), static_cast<std::size_t>(stream.gcount())});
    }
    if (stream.bad() || !stream.eof()) throw std::runtime_error(file + " cannot be read");
}

// Creates a missing file and its directories.
inline void append_block(const std::string& path, std::string_view block) {
    std::filesystem::create_directories(std::filesystem::absolute(path).parent_path());
    const unique_fd file{::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NOFOLLOW, 0600)};
    const int error = file.get() < 0 ? errno : base::write_all(file.get(), block);
    if (error != 0) throw std::system_error(error, std::generic_category(), path + " cannot be written");
}

}  // namespace mqb::host::state_tools
