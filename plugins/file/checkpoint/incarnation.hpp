// What an exactly-once route remembers of a file, to tell whether a byte position still means the same record.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

namespace mqb::file {

// One content of a file, which may grow. Errors: sdk::failure.
struct incarnation {
    static incarnation load(const std::filesystem::path& entry);
    // Only the first call synchronises. An entry that is out of date after a power failure still identifies the file.
    void save(const std::filesystem::path& directory);

    // Takes over what other readers have saved.
    void refresh(const std::filesystem::path& directory);

    // Takes the file's bytes before `new_end` into the checksums.
    void extend(int descriptor, std::uint64_t new_end);
    [[nodiscard]] bool has_same_head(int descriptor) const;
    // Compares all stamped bytes if reading from `position` passes them anyway, and otherwise the first and last ones.
    [[nodiscard]] bool has_same_content(int descriptor, std::uint64_t position) const;

    std::string name;
    std::string path;                  // absolute, as first read
    std::uint64_t file = 0;            // the hash of the inode and its creation time
    std::uint64_t sequence = 0;        // later incarnations have greater ones
    std::uint64_t begin = 0, end = 0;  // the bytes that have been stamped
    std::uint64_t head_checksum = 0, tail_checksum = 0, content_checksum = 0;
    std::uint64_t undelimited_end = 0;  // of the latest record that was stamped before it had its delimiter
    bool is_truncated = false;

    // Not saved:
    std::uint64_t floor = 0;
    bool is_saved = false;
    bool is_read_here = false;
};

}  // namespace mqb::file
