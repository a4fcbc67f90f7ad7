// Reads the entries of a .tar.gz file, up to a limit on what it expands to. Every function throws refused_archive.
//
// libarchive parses the tar format. zlib decompresses it, because libarchive's gzip filter does not check the stream's end.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

struct archive;
struct gzFile_s;

namespace mqb::host {

struct tar_entry {
    enum class kind : std::uint8_t { file, directory, symbolic_link, hard_link, other };
    kind what = kind::other;
    std::string path;
    std::string target;  // of a link
    bool is_executable = false;
};

class tar_reader {
public:
    tar_reader(const std::filesystem::path& file, std::uint64_t max_bytes);
    tar_reader(const tar_reader&) = delete;
    tar_reader& operator=(const tar_reader&) = delete;
    ~tar_reader() = default;

    // Empty at the end, once all of the file has been verified.
    [[nodiscard]] std::optional<tar_entry> next();
    // The next bytes of the entry, until the next call; empty at its end.
    [[nodiscard]] std::span<const char> read();

private:
    [[nodiscard]] ssize_t decompress() noexcept;
    [[noreturn]] void refuse() const;

    std::unique_ptr<gzFile_s, int (*)(gzFile_s*)> gzip_;
    std::unique_ptr<archive, int (*)(archive*)> tar_;
    std::vector<char> decompressed_, content_;
    std::uint64_t max_bytes_;
    std::uint64_t decompressed_bytes_ = 0;
    std::uint64_t content_bytes_ = 0;  // more than those, if a file is sparse
    std::int64_t missing_bytes_ = 0;   // of the entry
};

}  // namespace mqb::host
