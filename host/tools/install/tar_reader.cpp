#include "host/tools/install/tar_reader.hpp"

#include "host/tools/install/archive_file.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <sys/stat.h>
#include <zlib.h>

#include <algorithm>
#include <new>

namespace mqb::host {

namespace {

constexpr unsigned tar_block_bytes = 64U << 10U;

std::string text_or_nothing(const char* text) { return text != nullptr ? text : ""; }

tar_entry entry_of(archive_entry* header) {
    tar_entry entry;
    entry.path = text_or_nothing(archive_entry_pathname(header));
    entry.is_executable = (archive_entry_perm(header) & S_IXUSR) != 0;
    if (const char* const target = archive_entry_hardlink(header)) {
        entry.what = tar_entry::kind::hard_link;
        entry.target = target;
    } else if (archive_entry_filetype(header) == AE_IFLNK) {
        entry.what = tar_entry::kind::symbolic_link;
        entry.target = text_or_nothing(archive_entry_symlink(header));
    } else if (archive_entry_filetype(header) == AE_IFDIR) {
        entry.what = tar_entry::kind::directory;
    } else if (archive_entry_filetype(header) == AE_IFREG) {
        entry.what = tar_entry::kind::file;
    }
    return entry;
}

}  // namespace

tar_reader::tar_reader(const std::filesystem::path& file, std::uint64_t max_bytes)
    : gzip_(::gzopen(file.c_str(), "rbe"), ::gzclose), tar_(archive_read_new(), archive_read_free), decompressed_(tar_block_bytes),
      content_(tar_block_bytes), max_bytes_(max_bytes) {
    if (!gzip_ || !tar_) throw std::bad_alloc{};
    if (::gzdirect(gzip_.get()) != 0) throw refused_archive{"is not compressed with gzip; name a plugin's .tar.gz archive"};
    const auto next_block = [](archive*, void* reader, const void** block) -> la_ssize_t {
        auto* const self = static_cast<tar_reader*>(reader);
        *block = self->decompressed_.data();
        return self->decompress();
    };
    archive_read_support_format_tar(tar_.get());
    if (archive_read_open(tar_.get(), this, nullptr, next_block, nullptr) != ARCHIVE_OK) refuse();
}

// Negative after a fault.
ssize_t tar_reader::decompress() noexcept {
    const int size = ::gzread(gzip_.get(), decompressed_.data(), tar_block_bytes);
    int error = Z_OK;
    ::gzerror(gzip_.get(), &error);
    if (size < 0 || error != Z_OK) return -1;
    decompressed_bytes_ += static_cast<std::uint64_t>(size);
    return decompressed_bytes_ > max_bytes_ ? -1 : size;
}

void tar_reader::refuse() const {
    if (std::max(decompressed_bytes_, content_bytes_) > max_bytes_)
        throw refused_archive{"expands to more than " + std::to_string(max_bytes_) + " bytes; if you expect that, raise --max-size"};
    int error = Z_OK;
    ::gzerror(gzip_.get(), &error);
    if (error == Z_BUF_ERROR) throw refused_archive{"is truncated; download it again"};
    if (error != Z_OK) throw refused_archive{"is damaged and cannot be decompressed; download it again"};
    throw refused_archive{"does not hold a whole tar archive: " + text_or_nothing(archive_error_string(tar_.get()))};
}

std::optional<tar_entry> tar_reader::next() {
    archive_entry* header = nullptr;
    const int status = archive_read_next_header(tar_.get(), &header);
    // It warns of a name that is not ASCII, and then keeps the name's bytes.
    if (status == ARCHIVE_OK || status == ARCHIVE_WARN) {
        missing_bytes_ = archive_entry_size(header);
        return entry_of(header);
    }
    if (status != ARCHIVE_EOF) refuse();
    while (const ssize_t size = decompress())
        if (size < 0) refuse();
    return std::nullopt;
}

std::span<const char> tar_reader::read() {
    la_ssize_t size = archive_read_data(tar_.get(), content_.data(), content_.size());
    if (size < 0) refuse();
    // libarchive fills the holes of a sparse file, except one at its end.
    if (size == 0 && missing_bytes_ > 0) {
        size = std::min<la_ssize_t>(missing_bytes_, tar_block_bytes);
        std::ranges::fill(content_, 0);
    }
    missing_bytes_ -= size;
    content_bytes_ += static_cast<std::uint64_t>(size);
    if (content_bytes_ > max_bytes_) refuse();
    return std::span{content_}.first(static_cast<std::size_t>(size));
}

}  // namespace mqb::host
