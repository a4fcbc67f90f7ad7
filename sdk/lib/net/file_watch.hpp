// Detects that files have been rewritten or replaced. Header-only, so it can be used without linking the library.
#pragma once

#include <sys/stat.h>

#include <string>
#include <tuple>
#include <vector>

namespace mqb::net {

// Threads: one at a time.
class file_watch {
public:
    void add(std::string path) { files_.push_back({std::move(path), {}}); }

    // True if a file has changed since the previous call, or exists at the first call. Costs one stat() for each file.
    // A pipe or a device counts as missing, because it cannot be read twice.
    bool poll() noexcept {
        bool has_changed = false;
        for (watched_file& file : files_) {
            const version current = version_of(file.path);
            if (current != file.seen) has_changed = true;
            file.seen = current;
        }
        return has_changed;
    }

private:
    using version = std::tuple<dev_t, ino_t, off_t, time_t, long>;
    struct watched_file {
        std::string path;
        version seen;
    };

    static version version_of(const std::string& path) noexcept {
        struct stat status {};
        if (::stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return {};
        return {status.st_dev, status.st_ino, status.st_size, status.st_ctim.tv_sec, status.st_ctim.tv_nsec};
    }

    std::vector<watched_file> files_;
};

}  // namespace mqb::net
