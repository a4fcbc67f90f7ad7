// The names that rotation and compression give to a file: app.log.1, app.log-20260102.gz, app-2026-01-02.log.
// A writer can create the log between logrotate's rename and its `create`. Logrotate then moves that file to app.log-2026010203.backup.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::file {

enum class renaming {
    compression,  // only an extension such as .gz was added
    suffix,       // a number or a date follows the name
    infix,        // a number or a date precedes the extension
    backup,
};

struct original_name {
    std::string path;
    renaming kind = renaming::suffix;
    std::optional<unsigned> number;  // of .3 or -3; a longer one is a date
};

// The paths from which rotation or compression can have made this one. Among those of one kind, the shortest comes first.
std::vector<original_name> originals_of(std::string_view path);
// The path without the extension of a compression, and without a suffix. A file keeps it through all its rotations.
std::string family_of(std::string_view path);
bool has_compressed_name(std::string_view path) noexcept;
bool is_compressed_name_of(std::string_view path, std::string_view plain);
bool is_rotation_of(const std::vector<original_name>& originals, const std::string& path);
// The file's name without the extension of a compression, with 0 for each number and 1 for each that is long enough to be a date.
std::string shape_of(std::string_view path);
// Whether a name such as app-2.log is as likely that of a second instance as a rotation of `original`.
bool may_name_instance(std::string_view path, const original_name& original);
std::string without_last_directory(std::string_view path);
// Empty, or with a final slash.
inline std::string_view directory_of(std::string_view path) noexcept { return path.substr(0, path.rfind('/') + 1); }

}  // namespace mqb::file
