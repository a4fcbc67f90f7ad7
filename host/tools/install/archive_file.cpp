#include "host/tools/install/archive_file.hpp"

#include "core/sha256_sum.hpp"
#include "host/loading/regular_file.hpp"

#include <mqb/base/files.hpp>
#include <mqb/base/hex.hpp>
#include <mqb/base/text_decoding.hpp>

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <sstream>
#include <string_view>
#include <system_error>
#include <vector>

namespace mqb::host {

namespace {

[[noreturn]] void refuse_unreadable() { throw refused_archive{"cannot be read: " + std::generic_category().message(errno)}; }

// `source` is where the text comes from.
std::string checked_sum(const std::string& text, const std::string& source) {
    const std::string bytes = base::from_hex(text).value_or("");
    if (bytes.size() != 32) throw refused_archive{source + " must have the archive's SHA-256, as 64 hexadecimal digits"};
    return base::to_hex(bytes);
}

// The file is the output of sha256sum, or only the sum.
std::string sum_in_file(const std::string& path) {
    loading::regular_file file{path};
    std::string bytes(4096, '\0');
    const std::optional<std::size_t> size = file.is_open() ? file.read(bytes.data(), bytes.size()) : std::nullopt;
    if (!size) throw refused_archive{"has no checksum; pass the one that its author publishes with --sha256, or save it as " + path};
    bytes.resize(*size);
    std::string first_word;
    std::istringstream{base::decode_text(bytes).value_or("")} >> first_word;
    return checked_sum(first_word, path);
}

// Passes each block to `use`, and returns the SHA-256 of them all.
template <class Use>
std::string read_with_sum(int file, const Use& use) {
    core::sha256_sum sum;
    std::vector<char> block(std::size_t{64} << 10U);
    for (off_t offset = 0;;) {
        const ssize_t size = ::pread(file, block.data(), block.size(), offset);
        if (size < 0) refuse_unreadable();
        if (size == 0) return sum.finish();
        sum.add(block.data(), static_cast<std::size_t>(size));
        use(std::string_view{block.data(), static_cast<std::size_t>(size)});
        offset += size;
    }
}

}  // namespace

archive_file::archive_file(const std::string& path, const std::string& sha256)
    : file_(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY)) {
    if (file_.get() < 0 && path.contains("://")) throw refused_archive{"is not a local file; download it first"};
    struct stat facts {};
    if (file_.get() < 0 || ::fstat(file_.get(), &facts) != 0) refuse_unreadable();
    if (!S_ISREG(facts.st_mode)) throw refused_archive{"is not a regular file; name a plugin's .tar.gz archive"};
    const std::string expected = sha256.empty() ? sum_in_file(path + ".sha256") : checked_sum(sha256, "--sha256");
    sha256_ = read_with_sum(file_.get(), [](std::string_view) {});
    if (sha256_ != expected)
        throw refused_archive{"has the SHA-256 " + sha256_ + ", not " + expected + "; it is incomplete or changed, so download it again"};
}

void archive_file::copy_to(const std::filesystem::path& path) const {
    const unique_fd copy{::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600)};
    if (copy.get() < 0) throw std::system_error{errno, std::generic_category(), path.string()};
    const auto append = [&](std::string_view bytes) {
        if (const int error = base::write_all(copy.get(), bytes); error != 0)
            throw std::system_error{error, std::generic_category(), path.string()};
    };
    if (read_with_sum(file_.get(), append) != sha256_)
        throw refused_archive{"has changed since its checksum was verified; install it when nothing writes to it"};
}

}  // namespace mqb::host
