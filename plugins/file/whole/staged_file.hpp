// The hidden file in which an output is written until it is complete.
#pragma once

#include <cerrno>

#include <unistd.h>

#include "file_bytes.hpp"
#include "held_file.hpp"
#include "output/write_failure.hpp"

namespace mqb::file::whole {

inline void check_lock(int error, std::string_view path) {
    if (error == EWOULDBLOCK) throw locked_target(path);
    check_write(error, path);
}

// It is locked while it exists, and removed unless it was renamed. The next run reuses one that a crash has left.
class staged_file {
public:
    explicit staged_file(const std::string& target) : file_(hidden_beside(target, ".tmp")) {
        check_lock(file_.take(), target);
        clear();
    }

    void clear() const {
        if (::ftruncate(descriptor(), 0) != 0 || ::lseek(descriptor(), 0, SEEK_SET) != 0) check_write(errno, path());
    }
    void sync() const {
        if (::fdatasync(descriptor()) != 0) check_write(errno, path());
    }
    void mark_renamed() noexcept { file_.leave(); }

    int descriptor() const noexcept { return file_.descriptor(); }
    const std::string& path() const noexcept { return file_.path(); }

private:
    held_file file_;
};

}  // namespace mqb::file::whole
