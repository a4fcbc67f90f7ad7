// The files in the directory of a buffer or of sled queues.
#pragma once

#include "config.hpp"

#include <mqb/sdk/status.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <fcntl.h>
#include <sys/stat.h>

#include <filesystem>

namespace mqb::sqlite {

struct queue_paths {
    explicit queue_paths(const queue_config& settings)
        : directory(std::filesystem::absolute(settings.path)), stem(directory + (settings.is_buffer ? "/buffer" : "/queues")) {}

    std::string directory;
    std::string stem;
    std::string database = stem + ".sqlite";
    std::string log = database + "-wal";
    std::string log_index = database + "-shm";
    std::string progress = stem + ".progress";
    std::string reserve = stem + ".reserve";
    std::string damage_mark = stem + ".damaged";  // nobody uses the database until it is rebuilt
    std::string unfinished = stem + ".rebuilding";
    std::string moving = stem + ".moving";                // like `unfinished`, but the damaged database no longer has its messages
    std::string rebuilt = stem + ".rebuilt";              // is complete, and replaces the database
    std::string next_progress = stem + ".next-progress";  // the records that belong to `rebuilt`
    std::string backlog_mark = directory + "/backlog";

    // Opens a file, and creates it if necessary. What root creates belongs to the owner of the directory, whose host must open it too.
    [[nodiscard]] sdk::unique_fd open(const std::string& path) const {
        sdk::unique_fd created(::open(path.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
        if (!created) return sdk::unique_fd(::open(path.c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW));
        struct stat about {};
        if (::geteuid() == 0 && ::stat(directory.c_str(), &about) == 0) std::ignore = ::fchown(created.get(), about.st_uid, about.st_gid);
        return created;
    }
};

[[nodiscard]] inline bool file_exists(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }

// After a failed call. A file that cannot be opened must never count as empty.
inline void fail_unless_missing(const std::string& path) {
    const int error = errno;
    if (error == ENOENT) return;
    throw sdk::failure(error == EACCES ? sdk::status::bad_config : sdk::status::retry,
                       sdk::join('\'', path, "' cannot be opened: ", std::generic_category().message(error)));
}

// 0 if it does not exist.
[[nodiscard]] inline std::uint64_t size_at(const std::string& path) {
    struct stat about {};
    if (::stat(path.c_str(), &about) != 0) fail_unless_missing(path);
    return static_cast<std::uint64_t>(about.st_size);
}

// The largest number if it is unknown.
[[nodiscard]] inline std::uint64_t free_bytes_at(const std::string& path) {
    std::error_code unknown;
    return std::filesystem::space(path, unknown).available;
}

}  // namespace mqb::sqlite
