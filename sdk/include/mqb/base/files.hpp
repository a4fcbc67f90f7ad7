// Temporary files, and files that are replaced as a whole. A function that returns an error returns 0 or a value of errno.
#pragma once

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

namespace mqb::base {

// TMPDIR, or else the first of TMP, TEMP and TEMPDIR that names a directory, or /tmp.
inline std::string temporary_directory() {
    const char* const chosen = std::getenv("TMPDIR");
    if (chosen != nullptr && *chosen != '\0') return chosen;
    for (const char* const variable : {"TMP", "TEMP", "TEMPDIR"}) {
        const char* const directory = std::getenv(variable);
        struct stat status {};
        if (directory != nullptr && ::stat(directory, &status) == 0 && S_ISDIR(status.st_mode)) return directory;
    }
    return "/tmp";
}

// Opens a private file without a name, which disappears when it is closed. Returns a descriptor that the caller owns, or -1 and sets
// errno. The prefix identifies the file in /proc/PID/fd.
[[nodiscard]] inline int temporary_file(const std::string& directory, std::string_view prefix = "mqbridge-") {
    std::string path = directory;
    path.append("/").append(prefix).append("XXXXXX");
    const int file = ::mkostemp(path.data(), O_CLOEXEC);
    if (file >= 0) ::unlink(path.c_str());
    return file;
}

// Continues after a short or interrupted write.
[[nodiscard]] inline int write_all(int file, std::string_view bytes) noexcept {
    while (!bytes.empty()) {
        const ssize_t written = ::write(file, bytes.data(), bytes.size());
        if (written < 0 && errno == EINTR) continue;
        if (written <= 0) return written < 0 ? errno : ENOSPC;
        bytes.remove_prefix(static_cast<std::size_t>(written));
    }
    return 0;
}

// Makes the name of a created or renamed file survive a power cut.
inline int sync_directory_of(const std::string& path) {
    const std::size_t slash = path.rfind('/');
    const std::string parent = slash == std::string::npos ? "." : path.substr(0, slash == 0 ? 1 : slash);
    const int directory = ::open(parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (directory < 0) return errno;
    const int error = ::fsync(directory) == 0 ? 0 : errno;
    ::close(directory);
    return error == EINVAL ? 0 : error;  // some file systems have nothing to synchronise
}

// What a power cut can leave after replace_file has returned.
enum class durability {
    none,     // also an empty or partial file
    content,  // the old content or the new one
    full,     // the new content
};

struct replace_options {
    std::string_view suffix = ".new";  // of the staged file, which only one writer at a time may use
    mode_t mode = 0666;
    durability sync = durability::content;
    bool is_exclusive = false;  // fails if the staged file exists, instead of replacing what a crash has left
};

// Writes a staged file and renames it, so that a reader sees the old content or the new one. An error leaves no staged file.
[[nodiscard]] inline int replace_file(const std::string& path, std::string_view content, const replace_options& options = {}) {
    const std::string staged = std::string(path).append(options.suffix);
    const int creation = O_CREAT | (options.is_exclusive ? O_EXCL : O_TRUNC);
    const int file = ::open(staged.c_str(), O_WRONLY | creation | O_CLOEXEC | O_NOFOLLOW, options.mode);
    if (file < 0) return errno;
    int error = write_all(file, content);
    if (error == 0 && options.sync != durability::none && ::fdatasync(file) != 0) error = errno;
    if (::close(file) != 0 && error == 0) error = errno;
    if (error == 0 && std::rename(staged.c_str(), path.c_str()) != 0) error = errno;
    if (error != 0) {
        ::unlink(staged.c_str());
        return error;
    }
    return options.sync == durability::full ? sync_directory_of(path) : 0;
}

}  // namespace mqb::base
