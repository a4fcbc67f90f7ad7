#include "host/state/disk_reserve.hpp"

#include "host/unique_fd.hpp"

#include <mqb/base/files.hpp>

#include <sys/resource.h>

#include <utility>

namespace mqb::state {

namespace {

constexpr unsigned disk_reserve_bytes = 512U << 10U;

int open_disk_reserve(const std::filesystem::path& directory, int flags) {
    return ::open((directory / "reserve").c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | flags, 0600);
}

// Returns 0 or a value of errno. Exceeding RLIMIT_FSIZE would raise a fatal signal.
int allocate_disk_reserve(int file) {
    rlimit limit{};
    if (::getrlimit(RLIMIT_FSIZE, &limit) == 0 && limit.rlim_cur < disk_reserve_bytes) return EFBIG;
    return ::posix_fallocate(file, 0, disk_reserve_bytes);
}

}  // namespace

bool is_disk_full(const std::filesystem::path& directory) {
    const host::unique_fd probe{base::temporary_file(directory.native(), ".probe-")};
    return is_space_error(probe.get() < 0 ? errno : allocate_disk_reserve(probe.get()));
}

void keep_disk_reserve(const std::filesystem::path& directory) {
    std::error_code ignored;
    if (std::filesystem::space(directory, ignored).available < 8 * disk_reserve_bytes) return;
    const host::unique_fd file{open_disk_reserve(directory, O_CREAT)};
    if (file.get() >= 0) (void)allocate_disk_reserve(file.get());
}

reserve_loan::reserve_loan(const std::filesystem::path& directory) : file_(open_disk_reserve(directory, 0)) {
    if (file_ < 0) return;
    if (is_disk_full(directory) && ::ftruncate(file_, 0) == 0)
        ::fsync(file_);  // a journalling file system reuses the blocks only after a commit
    else
        ::close(std::exchange(file_, -1));
}

reserve_loan::~reserve_loan() {
    if (file_ < 0) return;
    (void)allocate_disk_reserve(file_);
    ::close(file_);
}

}  // namespace mqb::state
