// An archive whose checksum has been verified.
#pragma once

#include "host/unique_fd.hpp"

#include <filesystem>
#include <stdexcept>
#include <string>

namespace mqb::host {

// What is wrong with an archive. The text does not name the archive.
struct refused_archive : std::runtime_error {
    using std::runtime_error::runtime_error;
};

class archive_file {
public:
    // Without `sha256`, it reads the sum from PATH.sha256. Throws refused_archive.
    archive_file(const std::string& path, const std::string& sha256);

    // Writes the verified bytes to a new file, because others may be able to change the original.
    // Throws refused_archive if they have, or std::system_error.
    void copy_to(const std::filesystem::path& path) const;
    [[nodiscard]] const std::string& sha256() const noexcept { return sha256_; }

private:
    unique_fd file_;
    std::string sha256_;
};

}  // namespace mqb::host
