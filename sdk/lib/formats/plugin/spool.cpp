#include "spool.hpp"

#include <mqb/base/files.hpp>

#include <fcntl.h>

#include <cerrno>
#include <system_error>

namespace mqb::formats {
namespace {

sdk::failure spool_failure(int error) {
    return sdk::retry_later("cannot keep a temporary copy of the input in '", base::temporary_directory(),
                            "': ", std::generic_category().message(error), "; set TMPDIR to a writable directory with enough space");
}

}  // namespace

void spool::append(std::string_view bytes) {
    const std::string_view head = bytes.substr(0, memory_limit_ - memory_.size());
    memory_ += head;
    bytes.remove_prefix(head.size());
    if (bytes.empty()) return;
    if (!file_) file_ = sdk::unique_fd(base::temporary_file(base::temporary_directory()));
    if (!file_) throw spool_failure(errno);
    if (const int error = base::write_all(file_.get(), bytes)) throw spool_failure(error);
    file_size_ += bytes.size();
}

std::size_t spool::read_at(std::uint64_t offset, std::span<char> buffer) {
    if (offset < memory_.size()) return memory_.copy(buffer.data(), buffer.size(), offset);
    if (!file_) return 0;
    for (;;) {
        const ssize_t count = ::pread(file_.get(), buffer.data(), buffer.size(), static_cast<off_t>(offset - memory_.size()));
        if (count >= 0) return static_cast<std::size_t>(count);
        if (errno != EINTR) throw spool_failure(errno);
    }
}

}  // namespace mqb::formats
