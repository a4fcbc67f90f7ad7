#include "spool.hpp"

#include <fcntl.h>

#include <cerrno>
#include <cstdlib>
#include <system_error>

namespace mqb::formats {
namespace {

std::string_view spool_directory() {
    const char* const directory = std::getenv("TMPDIR");
    return directory && *directory != '\0' ? directory : "/tmp";
}

sdk::failure spool_failure(int error) {
    return sdk::retry_later("cannot keep a temporary copy of the input in '", spool_directory(),
                            "': ", std::generic_category().message(error), "; set TMPDIR to a writable directory with enough space");
}

sdk::unique_fd create_unlinked_file() {
    std::string path = sdk::join(spool_directory(), "/mqbridge-XXXXXX");
    sdk::unique_fd file(::mkostemp(path.data(), O_CLOEXEC));
    if (!file) throw spool_failure(errno);
    ::unlink(path.c_str());
    return file;
}

}  // namespace

void spool::append(std::string_view bytes) {
    const std::string_view head = bytes.substr(0, memory_limit_ - memory_.size());
    memory_ += head;
    bytes.remove_prefix(head.size());
    while (!bytes.empty()) {
        if (!file_) file_ = create_unlinked_file();
        const ssize_t written = ::write(file_.get(), bytes.data(), bytes.size());
        if (written < 0 && errno == EINTR) continue;
        if (written < 0) throw spool_failure(errno);
        bytes.remove_prefix(static_cast<std::size_t>(written));
        file_size_ += static_cast<std::uint64_t>(written);
    }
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
